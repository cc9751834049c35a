package io.gq.core.service;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class ChangingBudgetTest {

    @Test
    void shouldApplyANewLimitToBytesAlreadyHeld() {
        AtomicLong limit = new AtomicLong(100);
        ByteBudget budget = new PartitionBudgets(limit::get).charge(new PartitionBudgets.Key("logs", 0), 60);
        limit.set(50);
        AtomicBoolean resumed = new AtomicBoolean();
        budget.whenRoom(() -> resumed.set(true));
        budget.release(1);
        assertThat(budget.tryCharge(1)).isFalse();
        assertThat(resumed).isFalse();

        limit.set(100);
        budget.release(1);
        assertThat(resumed).isTrue();
    }
}
