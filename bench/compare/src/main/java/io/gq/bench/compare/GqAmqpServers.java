package io.gq.bench.compare;

import com.rabbitmq.client.Address;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * gq with the client that RabbitMQ is measured with.
 *
 * @param throughLeader whether clients connect to the queue's leader, as they do with RabbitMQ, or to another broker
 */
record GqAmqpServers(GqCluster cluster, boolean throughLeader) implements QueueServers {

    @Override
    public String name() {
        return throughLeader ? "gq, AMQP" : "gq, AMQP through a follower";
    }

    @Override
    public String confirmed() {
        return cluster.confirmed();
    }

    @Override
    public void start() {
        cluster.start();
    }

    @Override
    public List<Long> pids() {
        return cluster.pids();
    }

    @Override
    public void stop() {
        cluster.stop();
    }

    @Override
    public QueueClient connectQueues() {
        QueueClient own = cluster.connectQueues();
        return new QueueClient() {
            @Override
            public void create(String queue) {
                new RabbitQueues(cluster.amqpAddresses()).create(queue);
            }

            @Override
            public int leader(String queue) {
                return own.leader(queue);
            }

            @Override
            public Publisher publisher(String queue) {
                return amqp(queue).publisher(queue);
            }

            @Override
            public Workers work(String queue, int workers, Handler handler) {
                return amqp(queue).work(queue, workers, handler);
            }

            private RabbitQueues amqp(String queue) {
                List<Address> brokers = new ArrayList<>(cluster.amqpAddresses());
                Collections.rotate(brokers, (throughLeader ? 1 : 0) - leader(queue));
                return new RabbitQueues(brokers);
            }

            @Override
            public void close() {
                own.close();
            }
        };
    }
}
