package io.gq.broker.metadata;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.controller.image.ClusterImage;
import io.gq.controller.topic.AmqpControl;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.Feature;
import io.gq.proto.v1.AmqpExchange;
import io.gq.proto.v1.ChangeAmqp;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class ImageHolderTest {

    private final List<Runnable> executor = new ArrayList<>();
    private final ImageHolder images = new ImageHolder(ClusterImage.EMPTY, executor::add);

    @Test
    void shouldCompleteWaitersWithTheirVersionOrALaterOne() {
        CompletableFuture<ClusterImage> first = images.await(1);
        CompletableFuture<ClusterImage> third = images.await(3);

        images.publish(image(2));
        runAll();

        assertThat(first).isCompletedWithValueMatching(i -> i.version() == 2);
        assertThat(third).isNotDone();
        images.publish(image(3));
        runAll();
        assertThat(third).isCompleted();
        assertThat(images.await(3)).isCompleted();
    }

    @Test
    void shouldTellListenersOnlyTheNewestOfSeveralImages() {
        List<Long> heard = new ArrayList<>();
        images.onImage(i -> heard.add(i.version()));
        runAll();

        images.publish(image(1));
        images.publish(image(2));
        runAll();

        assertThat(heard).containsExactly(0L, 2L);
    }

    @Test
    void shouldTellOnlyItsOwnListenersOfAChangeToTheTopologyOfAmqp() {
        ClusterImage first =
                ClusterImage.EMPTY.change(0).featureLevel(Feature.AMQP.level()).build();
        ChangeAmqp declaration = ChangeAmqp.newBuilder()
                .setDeclareExchange(AmqpExchange.newBuilder().setName("events").setType("topic"))
                .build();
        ClusterImage declared = AmqpControl.decide(first, declaration, 0).image();
        List<Long> heard = new ArrayList<>();
        List<Long> heardByAmqp = new ArrayList<>();
        images.onImage(i -> heard.add(i.version()));
        images.onEveryImage(() -> heardByAmqp.add(images.image().version()));
        runAll();

        for (ClusterImage next :
                List.of(first, declared, declared.change(0).clusterId("c").build())) {
            images.publish(next);
            runAll();
        }

        assertThat(heard).containsExactly(0L, 1L, 3L);
        assertThat(heardByAmqp).containsExactly(1L, 2L, 3L);
    }

    @Test
    void shouldDenyNothingBeforeItKnowsAllThatWasThere() {
        images.publish(ClusterImage.EMPTY.change(0).clusterId("c").build());

        assertThat(images.ready().clusterId()).isEqualTo("c");
        assertThatThrownBy(images::current)
                .isInstanceOfSatisfying(
                        BrokerException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.NOT_READY));
        images.becomeCurrent();
        assertThat(images.current()).isSameAs(images.ready());
    }

    @Test
    void shouldIgnoreTheImagesOfAReplay() {
        images.publish(image(5));
        List<Long> heard = new ArrayList<>();
        images.onImage(i -> heard.add(i.version()));
        runAll();

        for (int version : List.of(1, 4, 6)) {
            images.publish(image(version));
            runAll();
            assertThat(images.image().version()).isEqualTo(Math.max(5, version));
        }

        assertThat(heard).startsWith(5L).endsWith(6L).isSorted();
    }

    @Test
    void shouldRewindOnlyFromTheImageThatWasLost() {
        ClusterImage lost = image(5);
        images.publish(lost);

        images.rewind(lost, () -> image(2));
        images.publish(image(3));
        images.rewind(lost, () -> image(2));

        assertThat(images.image().version()).isEqualTo(3);
    }

    private void runAll() {
        while (!executor.isEmpty()) {
            executor.remove(0).run();
        }
    }

    private static ClusterImage image(int version) {
        ClusterImage image = ClusterImage.EMPTY;
        while (image.version() < version) {
            image = image.change(0).build();
        }
        return image;
    }
}
