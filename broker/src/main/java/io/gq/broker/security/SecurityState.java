package io.gq.broker.security;

import io.gq.controller.image.ClusterImage;
import io.gq.controller.image.Decision;
import io.gq.controller.image.SecurityImage;
import io.gq.controller.security.SecurityControl;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.security.SecurityMode;
import io.gq.core.time.Scheduler;
import io.gq.proto.v1.SecurityCommand;
import java.util.HexFormat;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** What this broker knows of the cluster's security, and whether it can rely on it. Thread-safe. */
public final class SecurityState {

    private final Supplier<ClusterImage> images;
    private final BooleanSupplier current;
    private final SecurityMode configured;
    private final boolean mayBeEnforced;
    private final Set<Runnable> listeners = ConcurrentHashMap.newKeySet();

    /**
     * @param current whether the image includes everything that was committed before this broker started
     * @param configured {@code security.mode}
     * @param mayBeEnforced whether to assume enforced mode until the image is current
     */
    public SecurityState(
            Supplier<ClusterImage> images, BooleanSupplier current, SecurityMode configured, boolean mayBeEnforced) {
        this.images = images;
        this.current = current;
        this.configured = configured;
        this.mayBeEnforced = mayBeEnforced;
    }

    public SecurityImage image() {
        return images.get().security();
    }

    public SecurityMode mode() {
        // Read before the image: in the other order, an old image could pass for a current one.
        boolean unsure = mayBeEnforced && !current.getAsBoolean();
        SecurityImage image = image();
        return unsure || awaitsEnforcement(image) ? SecurityMode.ENFORCED : image.mode();
    }

    /** Whether the users and ACLs are known. */
    public boolean ready() {
        return current.getAsBoolean() && !awaitsEnforcement(image());
    }

    /** @throws BrokerException NOT_READY unless {@link #ready} */
    SecurityImage readyImage() {
        if (!ready()) {
            throw new BrokerException(
                    ErrorCode.NOT_READY,
                    current.getAsBoolean()
                            ? "The broker has security.mode: enforced, and the cluster has not adopted that mode yet."
                            : "The broker cannot check credentials and permissions until it has reached the controller.");
        }
        return image();
    }

    /** Throws what the controller would reject the command with, according to this broker's image. */
    void validate(SecurityCommand command, long nowMs) {
        Decision decision = SecurityControl.decide(images.get(), command, nowMs);
        if (decision.error() != null) {
            throw new BrokerException(decision.error(), decision.message());
        }
    }

    /** A value that is the same on all brokers, and secret once the cluster has users. */
    String secret() {
        return images.get().clusterId()
                + HexFormat.of().formatHex(image().secret().toByteArray());
    }

    Scheduler.Cancellable onChange(Runnable listener) {
        listeners.add(listener);
        return () -> listeners.remove(listener);
    }

    /** Notifies the listeners that the security image, {@code peer_identities} or an issuer's keys have changed. */
    public void changed() {
        listeners.forEach(Runnable::run);
    }

    private boolean awaitsEnforcement(SecurityImage image) {
        return configured == SecurityMode.ENFORCED && !image.modeChosen();
    }
}
