package io.gq.kafka.security;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.security.ScramCredential;
import io.gq.core.security.ScramMechanism;
import io.gq.core.security.SecurityAdminService;
import io.gq.core.security.SecurityNames;
import io.gq.core.security.UserDescription;
import io.gq.kafka.api.ApiRegistry;
import io.gq.kafka.api.Futures;
import io.gq.kafka.api.KafkaErrors;
import io.gq.kafka.api.RequestContext;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData.ScramCredentialDeletion;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData.ScramCredentialUpsertion;
import org.apache.kafka.common.message.AlterUserScramCredentialsResponseData;
import org.apache.kafka.common.message.AlterUserScramCredentialsResponseData.AlterUserScramCredentialsResult;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData.CredentialInfo;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData.DescribeUserScramCredentialsResult;
import org.apache.kafka.common.protocol.Errors;

/** DescribeUserScramCredentials and AlterUserScramCredentials. The changes to one user are atomic. */
public final class ScramApis {
    private final SecurityAdminService admin;
    private final Executor workers;

    private record Changes(List<ScramCredentialUpsertion> upsertions, List<ScramCredentialDeletion> deletions) {
        Changes() {
            this(new ArrayList<>(), new ArrayList<>());
        }
    }

    private ScramApis(SecurityAdminService admin, Executor workers) {
        this.admin = admin;
        this.workers = workers;
    }

    public static void register(ApiRegistry apis, SecurityAdminService admin, Executor workers) {
        ScramApis handlers = new ScramApis(admin, workers);
        apis.add(DescribeUserScramCredentialsRequestData.class, 0, 0, KafkaErrors::ofCluster, handlers::describe);
        apis.add(AlterUserScramCredentialsRequestData.class, 0, 0, KafkaErrors::ofCluster, handlers::alter);
    }

    private CompletableFuture<DescribeUserScramCredentialsResponseData> describe(
            RequestContext context, DescribeUserScramCredentialsRequestData request) {
        Map<String, Map<ScramMechanism, Integer>> credentials = new TreeMap<>();
        for (UserDescription user : admin.users(context.principal())) {
            if (!user.scramIterations().isEmpty()) {
                credentials.put(user.user().name(), new TreeMap<>(user.scramIterations()));
            }
        }
        Map<String, Integer> requested = new LinkedHashMap<>();
        if (request.users() == null || request.users().isEmpty()) {
            credentials.keySet().forEach(name -> requested.put(name, 1));
        } else {
            request.users().forEach(user -> requested.merge(user.name(), 1, Integer::sum));
        }
        DescribeUserScramCredentialsResponseData response = new DescribeUserScramCredentialsResponseData();
        requested.forEach((name, count) -> {
            DescribeUserScramCredentialsResult result = new DescribeUserScramCredentialsResult().setUser(name);
            response.results().add(result);
            Map<ScramMechanism, Integer> found = credentials.get(name);
            if (count > 1) {
                result.setErrorCode(Errors.DUPLICATE_RESOURCE.code())
                        .setErrorMessage("The request names the user more than once.");
            } else if (found == null) {
                result.setErrorCode(Errors.RESOURCE_NOT_FOUND.code())
                        .setErrorMessage("The user has no SCRAM credentials.");
            } else {
                found.forEach((mechanism, iterations) -> result.credentialInfos()
                        .add(new CredentialInfo()
                                .setMechanism((byte) mechanism.code())
                                .setIterations(iterations)));
            }
        });
        return completedFuture(response);
    }

    private CompletableFuture<AlterUserScramCredentialsResponseData> alter(
            RequestContext context, AlterUserScramCredentialsRequestData request) {
        Map<String, Changes> users = new LinkedHashMap<>();
        request.deletions()
                .forEach(item -> users.computeIfAbsent(item.name(), name -> new Changes())
                        .deletions()
                        .add(item));
        request.upsertions()
                .forEach(item -> users.computeIfAbsent(item.name(), name -> new Changes())
                        .upsertions()
                        .add(item));
        return Futures.inTurn(
                        workers,
                        users.entrySet(),
                        user -> alter(context, user.getKey(), user.getValue())
                                .thenApply(done -> new AlterUserScramCredentialsResult().setUser(user.getKey())),
                        (user, failure) -> new AlterUserScramCredentialsResult()
                                .setUser(user.getKey())
                                .setErrorCode((KafkaErrors.is(failure, ErrorCode.UNKNOWN_USER)
                                                ? Errors.RESOURCE_NOT_FOUND
                                                : KafkaErrors.ofCluster(failure))
                                        .code())
                                .setErrorMessage(KafkaErrors.message(failure)))
                .thenApply(results -> new AlterUserScramCredentialsResponseData().setResults(results));
    }

    private CompletableFuture<Void> alter(RequestContext context, String user, Changes changes) {
        if (!SecurityNames.isUser(user)) {
            throw Errors.UNACCEPTABLE_CREDENTIAL.exception(
                    "A user name must have 1 to 128 characters of [A-Za-z0-9._@-].");
        }
        Set<ScramMechanism> changed = EnumSet.noneOf(ScramMechanism.class);
        changes.deletions().forEach(deletion -> claim(changed, deletion.mechanism()));
        Set<ScramMechanism> deleted = Set.copyOf(changed);
        List<ScramCredential> set = new ArrayList<>();
        for (ScramCredentialUpsertion upsertion : changes.upsertions()) {
            ScramMechanism mechanism = claim(changed, upsertion.mechanism());
            try {
                set.add(ScramCredential.ofSaltedPassword(
                        mechanism, upsertion.salt(), upsertion.iterations(), upsertion.saltedPassword()));
            } catch (BrokerException e) {
                throw Errors.UNACCEPTABLE_CREDENTIAL.exception(e.getMessage());
            }
        }
        return admin.alterScram(context.principal(), user, set, deleted);
    }

    private static ScramMechanism claim(Set<ScramMechanism> changed, byte code) {
        ScramMechanism mechanism = Arrays.stream(ScramMechanism.values())
                .filter(known -> known.code() == code)
                .findFirst()
                .orElseThrow(() -> Errors.UNSUPPORTED_SASL_MECHANISM.exception(
                        "SCRAM mechanism: " + code + " (expected: 1 or 2)"));
        if (!changed.add(mechanism)) {
            throw Errors.DUPLICATE_RESOURCE.exception(
                    "The request changes the user's " + mechanism.saslName() + " credential twice.");
        }
        return mechanism;
    }
}
