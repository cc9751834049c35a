package io.gq.simulation.workload.admin;

import io.gq.core.security.ScramMechanism;
import io.gq.proto.v1.AlterUserRequest;
import io.gq.proto.v1.DescribeSecurityRequest;
import io.gq.proto.v1.LoginGrpc;
import io.gq.proto.v1.ScramRequest;
import io.gq.proto.v1.ScramResponse;
import io.gq.proto.v1.SecurityGrpc;
import io.gq.simulation.workload.Client;
import io.gq.simulation.workload.Stage;
import io.gq.simulation.workload.client.Checks;
import io.gq.simulation.workload.client.Router;
import io.grpc.StatusRuntimeException;
import java.util.Base64;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The user that a secured cluster starts with. The clients' certificate names it. */
public final class Superuser {

    public static final String NAME = "admin";
    public static final String PASSWORD = "a simulated password";

    private static final Pattern CHALLENGE = Pattern.compile("r=([^,]+),s=([^,]+),i=(\\d+)");

    private Superuser() {}

    /** Logs in with the password and allows the certificate. Returns when every broker accepts it. */
    public static void allowCertificate(Stage stage) {
        Client client = stage.client();
        AlterUserRequest request = AlterUserRequest.newBuilder()
                .setName(NAME)
                .setCertificateLogin(true)
                .build();
        client.withToken(logIn(client, 1)).call(1, SecurityGrpc.getAlterUserMethod(), request, Router.ATTEMPT);
        for (int node : stage.brokers()) {
            Checks.eventually(stage, () -> "broker " + node + " accepts the certificate", () -> accepts(client, node));
        }
    }

    private static boolean accepts(Client client, int node) {
        try {
            return client.call(
                            node,
                            SecurityGrpc.getDescribeMethod(),
                            DescribeSecurityRequest.getDefaultInstance(),
                            Router.ATTEMPT)
                    .getMode()
                    .equals("enforced");
        } catch (StatusRuntimeException e) {
            return false;
        }
    }

    /** SCRAM (RFC 5802); returns a ticket for that broker. */
    private static String logIn(Client client, int node) {
        ScramMechanism mechanism = ScramMechanism.SCRAM_SHA_256;
        String first = "n=" + NAME + ",r=simulated";
        try (Client.Stream<ScramRequest, ScramResponse> login = client.open(node, LoginGrpc.getScramMethod())) {
            login.send(ScramRequest.newBuilder()
                    .setMechanism("SCRAM-SHA-256")
                    .setMessage("n,," + first)
                    .build());
            Matcher challenge =
                    CHALLENGE.matcher(login.next(Router.ATTEMPT).orElseThrow().getMessage());
            Checks.require(challenge.matches(), "Broker %s sent an invalid SCRAM challenge.", node);
            byte[] key = mechanism.clientKey(mechanism.saltedPassword(
                    PASSWORD, Base64.getDecoder().decode(challenge.group(2)), Integer.parseInt(challenge.group(3))));
            String last = "c=biws,r=" + challenge.group(1);
            byte[] proof = mechanism.mask(key, mechanism.hash(key), first + "," + challenge.group() + "," + last);
            login.send(ScramRequest.newBuilder()
                    .setMessage(last + ",p=" + Base64.getEncoder().encodeToString(proof))
                    .build());
            return login.next(Router.ATTEMPT).orElseThrow().getTicket();
        }
    }
}
