package io.gq.chaos.workload;

import io.gq.chaos.check.BackupCheck;
import io.gq.chaos.check.BackupCheck.Write;
import io.gq.client.GqClient;
import io.gq.it.load.Load;
import io.gq.testing.history.Append;
import io.gq.testing.history.CheckResult;
import java.util.List;

/** A workload whose topics are compared with their restored copies. */
public interface BackedUp {

    /** Lists all writes. The workload must have finished. */
    List<Write> writes();

    /** Checks that the workload's other state in a restored cluster agrees with its records there. */
    default CheckResult checkRestored(GqClient restored) {
        return CheckResult.CLEAN;
    }

    static BackedUp of(Load load) {
        return () -> writes(load.recorder().history().appends());
    }

    static List<Write> writes(List<Append> appends) {
        return appends.stream()
                .map(append -> new Write(
                        append.partition().topic(),
                        List.of(append.value()),
                        false,
                        append.result() == Append.Result.OK ? append.completeNs() : BackupCheck.NEVER))
                .toList();
    }
}
