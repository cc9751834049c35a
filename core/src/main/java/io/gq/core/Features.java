package io.gq.core;

/**
 * What every broker of the cluster understands. Whoever writes something new asks before each time. Cheap, for any thread; the answer
 * goes from no to yes while brokers run, and never back.
 */
@FunctionalInterface
public interface Features {

    /** The level of the cluster; {@link Feature#LEVEL_FIRST} as long as this broker does not know it. */
    int level();

    default boolean has(Feature feature) {
        return level() >= feature.level();
    }

    /** The level that this broker has agreed to. It is above {@link #level} while the metadata lags behind an upgrade, as after a restart. */
    default int acceptedLevel() {
        return level();
    }

    /**
     * Like {@link #has}, for a decision that would be wrong, and not merely old-fashioned, if the cluster had the feature.
     *
     * @throws BrokerException NOT_READY if this broker cannot tell
     */
    default boolean checkHas(Feature feature) {
        if (has(feature)) {
            return true;
        }
        if (acceptedLevel() >= feature.level()) {
            throw new BrokerException(
                    ErrorCode.NOT_READY, "This broker's metadata does not have the current feature level yet.");
        }
        return false;
    }
}
