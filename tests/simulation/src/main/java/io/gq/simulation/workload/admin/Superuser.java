package io.gq.simulation.workload.admin;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.gq.simulation.workload.Stage;
import io.gq.proto.v1.SecurityGrpc;
import io.gq.proto.v1.ScramResponse;
import io.gq.proto.v1.ScramRequest;
import io.gq.core.security.ScramMechanism;
import java.util.regex.Pattern;
import java.util.regex.Matcher;
import io.gq.proto.v1.LoginGrpc;
import io.gq.simulation.workload.Client;
import java.util.Base64;
import io.gq.proto.v1.AlterUserRequest;
import io.gq.simulation.workload.client.Router;
import io.gq.simulation.workload.client.Checks;

/** The user that a secured cluster starts with. The clients' certificate names it. */
public final class Superuser {

    public static final String NAME = "admin";
    public static final String PASSWORD = "a simulated password";

    private static final Pattern CHALLENGE = Pattern.compile("r=([^,]+),s=([^,]+),i=(\\d+)");

    private Superuser() {}

    /** Logs in with the password and allows the certificate, on every broker. */
    public static void allowCertificate(Stage stage) {
        Client client = stage.client();
        AlterUserRequest request = AlterUserRequest.newBuilder().setName(NAME).setCertificateLogin(true).build();
        // Each broker responds once its own metadata has the change.
        for (int node : stage.brokers()) {
            client.withToken(logIn(client, node)).call(node, SecurityGrpc.getAlterUserMethod(), request, Router.ATTEMPT);
        }
    }

    /** SCRAM (RFC 5802); returns a ticket for that broker. */
    private static String logIn(Client client, int node) {
        ScramMechanism mechanism = ScramMechanism.SCRAM_SHA_256;
        String first = "n=" + NAME + ",r=simulated";
        try (Client.Stream<ScramRequest, ScramResponse> login = client.open(node, LoginGrpc.getScramMethod())) {
            login.send(ScramRequest.newBuilder().setMechanism("SCRAM-SHA-256").setMessage("n,," + first).build());
            Matcher challenge = CHALLENGE.matcher(login.next(Router.ATTEMPT).orElseThrow().getMessage());
            Checks.require(challenge.matches(), "Broker %s sent an invalid SCRAM challenge.", node);
            byte[] key = mechanism.clientKey(mechanism.saltedPassword(
                    PASSWORD, Base64.getDecoder().decode(challenge.group(2)), Integer.parseInt(challenge.group(3))));
            String last = "c=biws,r=" + challenge.group(1);
            byte[] proof = mechanism.mask(key, mechanism.hash(key), first + "," + challenge.group() + "," + last);
            login.send(ScramRequest.newBuilder().setMessage(last + ",p=" + Base64.getEncoder().encodeToString(proof)).build());
            return login.next(Router.ATTEMPT).orElseThrow().getTicket();
        }
    }
}
