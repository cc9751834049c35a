// The NestJS microservice.
import { Controller, Module } from '@nestjs/common';
import { Ctx, EventPattern, MessagePattern, Payload, type RmqContext, RpcException } from '@nestjs/microservices';

function acknowledge(context: RmqContext): void {
  context.getChannelRef().ack(context.getMessage());
}

@Controller()
export class ShopController {
  readonly shipped = new Set<string>();
  /** The redelivered flag of each delivery of the held event. */
  readonly heldDeliveries: boolean[] = [];

  @MessagePattern('square')
  square(@Payload() number: number, @Ctx() context: RmqContext): number {
    acknowledge(context);
    return number * number;
  }

  @MessagePattern('decline')
  decline(@Payload() order: string, @Ctx() context: RmqContext): never {
    acknowledge(context);
    throw new RpcException(order);
  }

  @EventPattern('ship')
  ship(@Payload() order: string, @Ctx() context: RmqContext): void {
    this.shipped.add(order);
    acknowledge(context);
  }

  /** Leaves the first delivery unacknowledged, so that the broker dies while a consumer holds a message. */
  @EventPattern('hold')
  hold(@Ctx() context: RmqContext): void {
    this.heldDeliveries.push(context.getMessage().fields.redelivered);
    if (this.heldDeliveries.length > 1) acknowledge(context);
  }
}

@Module({ controllers: [ShopController] })
export class ShopModule {}
