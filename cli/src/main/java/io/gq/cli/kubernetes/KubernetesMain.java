package io.gq.cli.kubernetes;

import io.gq.client.ClientTls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/** The entry point of {@code docker/kubernetes.sh}. */
public final class KubernetesMain {

    private static final String ZONE_LABEL = "topology.kubernetes.io/zone";
    private static final String PENDING_ROLLBACK =
            "\nIf this was a rollback, Helm now shows the release as pending. To clear that, roll back to the revision"
                    + " that helm history shows as deployed.";
    private static final String USAGE = """
            Usage: kubernetes.sh COMMAND

            The Helm chart runs these commands in its pods; see docs/operate/kubernetes.md.

              guard SET                 Restart the StatefulSet's outdated pods one at a time, and label drained brokers.
              check-scale SET REPLICAS  Fail if that replica count would stop a broker that is not drained.
                [--label-pods]          Also add the label gq/cluster to the pods that lack it.
              zone NODE FILE            Write the zone of a Kubernetes node to a file.
            """;

    private KubernetesMain() {}

    public static void main(String[] args) {
        int code = 1;
        try {
            code = run(args);
        } catch (IOException | GeneralSecurityException | IllegalArgumentException e) {
            System.err.println(e.getMessage());
        } catch (InterruptedException | RuntimeException e) {
            System.err.println("Unexpected failure: " + e);
        }
        System.exit(code);
    }

    private static int run(String[] args) throws IOException, GeneralSecurityException, InterruptedException {
        String command = args.length == 0 ? "" : args[0];
        if (command.equals("guard") && args.length == 2) {
            KubernetesApi api = api();
            new Guard(api, args[1], states(api), KubernetesMain::log).run();
            return 1;
        }
        boolean labelPods = args.length == 4 && args[3].equals("--label-pods");
        if (command.equals("check-scale") && (args.length == 3 || labelPods)) {
            return checkScale(api(), args[1], Integer.parseInt(args[2]), labelPods);
        }
        if (command.equals("zone") && args.length == 3) {
            return writeZone(api(), args[1], Path.of(args[2]));
        }
        System.out.print(USAGE);
        return command.equals("--help") ? 0 : 2;
    }

    /** Contacts the brokers only if the count falls, so that a cluster that is down can still be repaired. */
    private static int checkScale(KubernetesApi api, String name, int replicas, boolean labelPods)
            throws IOException, InterruptedException {
        BrokerSet set = api.brokers(name).orElse(null);
        if (set != null && labelPods) {
            api.labelMembers(set);
        }
        if (set == null || set.replicas() <= replicas) {
            System.out.println("No broker is being removed.");
            return 0;
        }
        Optional<String> obstacle =
                ScaleDown.obstacle(set, replicas, states(api).publish(set), api.namespace());
        System.out.println(obstacle.map(text -> text + PENDING_ROLLBACK).orElse("The surplus brokers are drained."));
        return obstacle.isPresent() ? 1 : 0;
    }

    private static int writeZone(KubernetesApi api, String node, Path file) throws IOException, InterruptedException {
        String zone = api.nodeLabels(node).path(ZONE_LABEL).asText();
        if (zone.isEmpty()) {
            System.err.println("The node " + node + " has no label " + ZONE_LABEL + ". Label it, or disable zones.");
            return 1;
        }
        Files.writeString(file, zone + "\n");
        return 0;
    }

    private static KubernetesApi api() throws IOException, GeneralSecurityException {
        return new KubernetesApi(
                variable("KUBERNETES_SERVICE_HOST"),
                variable("KUBERNETES_SERVICE_PORT"),
                Path.of(variable("KUBERNETES_CREDENTIALS")));
    }

    private static BrokerStates states(KubernetesApi api) {
        Optional<ClientTls> tls = Optional.ofNullable(System.getenv("GQ_TLS_CA"))
                .map(ca -> ClientTls.trusting(Path.of(ca))
                        .showing(Path.of(variable("GQ_TLS_CERT")), Path.of(variable("GQ_TLS_KEY"))));
        return new BrokerStates(api, variable("GQ_BOOTSTRAP"), tls);
    }

    private static String variable(String name) {
        String value = System.getenv(name);
        if (value == null) {
            throw new IllegalArgumentException(name + " is not set. Run this command in a pod of the Helm chart.");
        }
        return value;
    }

    private static void log(String line) {
        System.out.println(Instant.now().truncatedTo(ChronoUnit.SECONDS) + " " + line);
    }
}
