package io.gq.chaos.check;

import io.gq.core.TopicPartition;
import io.gq.testing.history.CheckResult;
import io.gq.testing.history.FindingKind;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Checks that a broker's metadata version never falls while its process runs. A restarted broker may replay from any version. */
public final class MetadataVersionCheck {

    /** @param start which of the broker's processes responded */
    public record Sample(int broker, int start, long version) {}

    private record Run(int broker, int start) {}

    private MetadataVersionCheck() {}

    /** @param samples in order for each broker */
    public static CheckResult run(List<Sample> samples) {
        CheckResult.Builder result = new CheckResult.Builder();
        Map<Run, Long> latest = new HashMap<>();
        long rises = 0;
        for (Sample sample : samples) {
            Long before = latest.put(new Run(sample.broker(), sample.start()), sample.version());
            if (before != null && sample.version() < before) {
                result.add(
                        FindingKind.METADATA_REGRESSED,
                        TopicPartition.CONTROLLER,
                        -1,
                        sample + " follows version " + before + ".");
            } else if (before != null && sample.version() > before) {
                rises++;
            }
        }
        result.expectSome("rises of a metadata version", rises);
        return result.build();
    }
}
