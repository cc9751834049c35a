package org.apache.ratis.server.impl;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class ElectionWindowTest {
    private final ElectionWindow window = new ElectionWindow();
    private final List<String> admitted = new ArrayList<>();

    private ElectionWindow.Waiter await(String name) {
        ElectionWindow.Waiter waiter = () -> admitted.add(name);
        window.await(waiter);
        return waiter;
    }

    @Test
    void shouldAdmitInOrderAsPlacesBecomeFree() {
        IntStream.range(1, ElectionWindow.ELECTIONS_MAX).forEach(window::enter);
        ElectionWindow.Waiter first = await("first");
        ElectionWindow.Waiter second = await("second");
        await("third");
        await("fourth");
        assertThat(admitted).containsExactly("first");

        window.leave(second);
        assertThat(admitted).as("it had no place to give").containsExactly("first");
        window.leave(first);
        assertThat(admitted).containsExactly("first", "third");
    }

    @Test
    void shouldCountForcedElectionsBeyondTheLimit() {
        IntStream.rangeClosed(0, ElectionWindow.ELECTIONS_MAX).forEach(window::enter);
        await("timeout");

        window.leave(0);
        assertThat(admitted).isEmpty();
        window.leave(1);
        assertThat(admitted).containsExactly("timeout");
    }
}
