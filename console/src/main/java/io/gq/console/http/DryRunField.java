package io.gq.console.http;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;

/** Reads {@code dry_run} from any body. A record would reject a repeated field, of which handlers take the last value. */
@JsonIgnoreProperties(ignoreUnknown = true)
final class DryRunField {

    @JsonProperty
    boolean dryRun;
}
