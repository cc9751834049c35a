package io.gq.amqp.net;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.impl.AMQImpl;
import com.rabbitmq.client.impl.Method;
import io.gq.amqp.model.AmqpException;
import io.gq.amqp.model.ReplyCode;
import io.gq.amqp.service.Delivery;
import io.gq.core.quota.Delay;
import io.gq.core.quota.QuotaKey;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the commands of one channel in order. A method with a response first waits for the channel's earlier publishes and
 * acknowledgements, so that it sees their effect. Used in the connection's strand.
 */
final class AmqpChannel {

    private static final Logger LOG = LoggerFactory.getLogger(AmqpChannel.class);

    private final ChannelContext context;
    private final int number;
    private final BiConsumer<AmqpException, @Nullable Method> failConnection;
    private final Runnable onClosed;
    private final CommandAssembler assembler;
    private final Unfinished unfinished;
    private final Publishing publishing;
    private final Consuming consuming;
    private final Declarations declarations;
    private final Runnable endBatchSoon;
    private final Deque<Command> backlog = new ArrayDeque<>();
    private final CompletableFuture<Void> released = new CompletableFuture<>();

    private @Nullable Transaction transaction;
    private boolean busy;

    /** Whether the quota has admitted the publishes that run now. */
    private boolean inBatch;

    /** No further command is accepted, and the channel is released once its backlog has run. */
    private boolean finishing;

    private boolean releasing;
    private boolean failed;
    private boolean closeRequested;

    AmqpChannel(
            ChannelContext context,
            int number,
            BiConsumer<AmqpException, @Nullable Method> failConnection,
            Runnable onClosed) {
        this.context = context;
        this.number = number;
        this.failConnection = failConnection;
        this.onClosed = onClosed;
        this.assembler = new CommandAssembler(context.intake(), context.env().messageBytesMax());
        this.unfinished = new Unfinished(context.host());
        this.consuming = new Consuming(context, number, unfinished);
        this.publishing =
                new Publishing(context, number, unfinished, consuming::replyAddress, cause -> fail(cause, null));
        this.declarations = new Declarations(context.host());
        this.endBatchSoon = context.strand().coalescing(() -> inBatch = false);
    }

    /** @throws AmqpException with a code that closes the connection */
    void receive(Frame frame) {
        if (finishing) {
            receiveWhileClosing(frame);
            return;
        }
        Command command = assembler.add(frame);
        if (command == null) {
            return;
        }
        if (command.method() instanceof AMQImpl.Channel.Close) {
            closeRequested = true;
            context.strand().whenDone(finish(), (done, failure) -> confirmClose());
        } else {
            context.intake().charge(command.heapBytes());
            backlog.add(command);
            run();
        }
    }

    private void receiveWhileClosing(Frame frame) {
        Method method = frame.type() == AMQP.FRAME_METHOD ? frame.method() : null;
        if (method instanceof AMQImpl.Channel.CloseOk && released.isDone()) {
            onClosed.run();
        } else if (method instanceof AMQImpl.Channel.Close && !closeRequested) {
            closeRequested = true;
            context.strand().whenDone(released, (done, failure) -> confirmClose());
        }
    }

    private void confirmClose() {
        send(new AMQImpl.Channel.CloseOk());
        onClosed.run();
    }

    /** The socket takes more again. */
    void resume() {
        run();
        consuming.resume();
    }

    void tick(long nowNs) {
        try {
            consuming.tick(nowNs);
        } catch (AmqpException e) {
            fail(e, null);
        }
    }

    /** Runs the remaining commands, and then returns the unacknowledged messages to their queues. */
    CompletableFuture<Void> finish() {
        finishing = true;
        assembler.discard();
        consuming.stop();
        run();
        return released;
    }

    /** Like {@link #finish}, without the remaining commands. */
    CompletableFuture<Void> abort() {
        backlog.forEach(command -> context.intake().release(command.heapBytes()));
        backlog.clear();
        return finish();
    }

    private void run() {
        while (!busy && !backlog.isEmpty() && !context.writer().isFull()) {
            if (!inBatch && backlog.element().method() instanceof AMQImpl.Basic.Publish) {
                admitBatch();
            } else {
                start(backlog.remove());
            }
        }
        if (finishing && !busy && backlog.isEmpty() && !releasing) {
            releasing = true;
            if (transaction != null) {
                transaction.rollBack();
            }
            context.strand()
                    .whenDone(
                            consuming.close().thenComposeAsync(done -> unfinished.none(), context.strand()),
                            (done, failure) -> released.complete(null));
        }
    }

    /** The publishes that arrive together, or during the delay, count as one request, like a batch of another protocol. */
    private void admitBatch() {
        Delay delay = context.limiter(QuotaKey.REQUEST_RATE).reserve(1);
        if (delay.remainingNanos() == 0) {
            startBatch();
            return;
        }
        busy = true;
        context.strand().whenDone(context.after(delay), (done, failure) -> {
            busy = false;
            startBatch();
            run();
        });
    }

    private void startBatch() {
        inBatch = true;
        endBatchSoon.run();
    }

    private void start(Command command) {
        Method method = command.method();
        CompletableFuture<? extends @Nullable Method> response;
        busy = true;
        try {
            response = execute(command);
        } catch (RuntimeException e) {
            response = failedFuture(e);
        } finally {
            context.intake().release(command.heapBytes());
        }
        if (response == null) {
            busy = false;
            return;
        }
        context.strand().whenDone(response, (result, failure) -> {
            busy = false;
            if (failure != null) {
                fail(AmqpException.of(failure), method);
            } else if (result != null && !failed) {
                send(result);
            }
            run();
        });
    }

    /** Returns null if the next command can run at once. Otherwise, the result is the response, if there is one. */
    private @Nullable CompletableFuture<? extends @Nullable Method> execute(Command command) {
        Method method = command.method();
        if (command.rejection() != null) {
            throw command.rejection();
        } else if (method instanceof AMQImpl.Basic.Publish publish) {
            return publish(publish, Objects.requireNonNull(command.content()), command.heapBytes());
        } else if (method instanceof AMQImpl.Basic.Ack ack) {
            settle(ack.getDeliveryTag(), ack.getMultiple(), Delivery.Outcome.ACKNOWLEDGE);
        } else if (method instanceof AMQImpl.Basic.Nack nack) {
            settle(
                    nack.getDeliveryTag(),
                    nack.getMultiple(),
                    nack.getRequeue() ? Delivery.Outcome.REQUEUE : Delivery.Outcome.REJECT);
        } else if (method instanceof AMQImpl.Basic.Reject reject) {
            settle(
                    reject.getDeliveryTag(),
                    false,
                    reject.getRequeue() ? Delivery.Outcome.REQUEUE : Delivery.Outcome.REJECT);
        } else if (method instanceof AMQImpl.Basic.Qos qos) {
            send(consuming.qos(qos));
        } else {
            Delay delay = context.limiter(QuotaKey.REQUEST_RATE).reserve(1);
            CompletableFuture<Void> admitted =
                    delay.remainingNanos() == 0 ? completedFuture(null) : context.after(delay);
            return admitted.thenCompose(done -> unfinished.none()).thenCompose(done -> call(method));
        }
        return null;
    }

    private @Nullable CompletableFuture<@Nullable Method> publish(
            AMQImpl.Basic.Publish publish, Command.Content content, long heapBytes) {
        Publishing.Prepared prepared = publishing.prepare(publish, content, heapBytes);
        if (transaction == null) {
            publishing.publish(prepared);
        } else {
            context.host().checkPublish(prepared.message());
            transaction.add(prepared);
        }
        Delay delay = context.limiter(QuotaKey.PRODUCER_BYTE_RATE)
                .reserve(prepared.message().bytes());
        return delay.remainingNanos() == 0 ? null : context.after(delay).thenApply(done -> null);
    }

    private void settle(long tag, boolean multiple, Delivery.Outcome outcome) {
        List<Consuming.Unacknowledged> messages = consuming.take(tag, multiple);
        if (transaction == null) {
            consuming.settle(messages, outcome);
        } else {
            transaction.add(messages, outcome);
        }
    }

    private CompletableFuture<? extends @Nullable Method> call(Method method) {
        if (method instanceof AMQImpl.Basic.Consume consume) {
            return consuming.consume(consume, declarations.queueName(consume.getQueue()));
        } else if (method instanceof AMQImpl.Basic.Cancel cancel) {
            return consuming.cancel(cancel);
        } else if (method instanceof AMQImpl.Basic.Get get) {
            return consuming.get(declarations.queueName(get.getQueue()), get.getNoAck());
        } else if (method instanceof AMQImpl.Basic.Recover recover) {
            consuming.recover(recover.getRequeue());
            return unfinished.none().thenApply(done -> new AMQImpl.Basic.RecoverOk());
        } else if (method instanceof AMQImpl.Basic.RecoverAsync recover) {
            consuming.recover(recover.getRequeue());
            return completedFuture(null);
        } else if (method instanceof AMQImpl.Confirm.Select select) {
            require(transaction == null, "cannot switch from tx to confirm mode");
            publishing.startConfirms();
            return completedFuture(select.getNowait() ? null : new AMQImpl.Confirm.SelectOk());
        } else if (method.protocolClassId() == AMQImpl.Tx.INDEX) {
            return transact(method);
        } else if (method instanceof AMQImpl.Channel.Flow flow) {
            if (!flow.getActive()) {
                throw ReplyCode.NOT_IMPLEMENTED.because("active=false");
            }
            return completedFuture(new AMQImpl.Channel.FlowOk(true));
        } else if (method instanceof AMQImpl.Channel.Open) {
            throw ReplyCode.CHANNEL_ERROR.because("second 'channel.open' seen");
        }
        return declarations.call(method);
    }

    private CompletableFuture<Method> transact(Method method) {
        if (method instanceof AMQImpl.Tx.Select) {
            require(!publishing.confirms(), "cannot switch from confirm to tx mode");
            publishing.startTransactions();
            transaction = Objects.requireNonNullElseGet(
                    transaction, () -> new Transaction(context.intake(), publishing, consuming));
            return completedFuture(new AMQImpl.Tx.SelectOk());
        }
        if (transaction == null) {
            throw ReplyCode.PRECONDITION_FAILED.because("channel is not transactional");
        }
        if (method instanceof AMQImpl.Tx.Commit) {
            return commit(transaction);
        }
        transaction.rollBack();
        return completedFuture(new AMQImpl.Tx.RollbackOk());
    }

    private CompletableFuture<Method> commit(Transaction open) {
        open.publish();
        return unfinished.none().thenCompose(stored -> {
            if (!failed) {
                open.settle();
            }
            return unfinished.none().thenApply(done -> new AMQImpl.Tx.CommitOk());
        });
    }

    private static void require(boolean condition, String text) {
        if (!condition) {
            throw ReplyCode.PRECONDITION_FAILED.because(text);
        }
    }

    private void fail(AmqpException cause, @Nullable Method method) {
        if (failed) {
            return;
        }
        failed = true;
        if (cause.code().closesConnection()) {
            failConnection.accept(cause, method);
            var unused = abort();
            return;
        }
        LOG.debug("closing an AMQP channel reason={}", cause.replyText());
        context.env().metrics().failed(cause.code());
        // Directly, so that it precedes the response to a close that the client has already requested.
        var unused = abort().thenRun(() -> send(new AMQImpl.Channel.Close(
                cause.code().number(),
                cause.replyText(),
                method == null ? 0 : method.protocolClassId(),
                method == null ? 0 : method.protocolMethodId())));
    }

    private void send(Method method) {
        context.writer().send(number, method);
    }
}
