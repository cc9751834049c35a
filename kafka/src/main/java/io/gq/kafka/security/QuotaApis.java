package io.gq.kafka.security;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.gq.core.security.Quota;
import io.gq.core.security.QuotaEntity;
import io.gq.core.security.SecurityAdminService;
import io.gq.core.service.Origin;
import io.gq.kafka.api.ApiRegistry;
import io.gq.kafka.api.Duplicates;
import io.gq.kafka.api.Futures;
import io.gq.kafka.api.KafkaErrors;
import io.gq.kafka.api.RequestContext;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.apache.kafka.common.message.AlterClientQuotasRequestData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData.OpData;
import org.apache.kafka.common.message.AlterClientQuotasResponseData;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData.ComponentData;
import org.apache.kafka.common.message.DescribeClientQuotasResponseData;
import org.apache.kafka.common.message.DescribeClientQuotasResponseData.EntityData;
import org.apache.kafka.common.message.DescribeClientQuotasResponseData.EntryData;
import org.apache.kafka.common.message.DescribeClientQuotasResponseData.ValueData;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** DescribeClientQuotas and AlterClientQuotas. On the wire, a null name stands for the default entity. */
public final class QuotaApis {
    private static final String USER = "user";
    private static final String CLIENT_ID = "client-id";
    private static final String IP = "ip";
    private static final byte MATCH_EXACT = 0;
    private static final byte MATCH_DEFAULT = 1;
    private static final byte MATCH_ANY = 2;

    private final SecurityAdminService admin;
    private final Executor workers;

    private QuotaApis(SecurityAdminService admin, Executor workers) {
        this.admin = admin;
        this.workers = workers;
    }

    public static void register(ApiRegistry apis, SecurityAdminService admin, Executor workers) {
        QuotaApis handlers = new QuotaApis(admin, workers);
        apis.add(DescribeClientQuotasRequestData.class, 0, 1, KafkaErrors::ofCluster, handlers::describe);
        apis.add(AlterClientQuotasRequestData.class, 0, 1, KafkaErrors::ofCluster, handlers::alter);
    }

    private CompletableFuture<DescribeClientQuotasResponseData> describe(
            RequestContext context, DescribeClientQuotasRequestData request) {
        List<Quota> quotas = admin.quotas(context.principal());
        checkTypes(request.components().stream().map(ComponentData::entityType).toList());
        request.components().forEach(QuotaApis::checkMatchType);
        List<EntryData> entries = new ArrayList<>();
        for (Quota quota : quotas) {
            Map<String, String> names = names(quota.entity());
            if (request.components().stream()
                            .allMatch(component -> matches(component, names.get(component.entityType())))
                    && (!request.strict()
                            || names.size() == request.components().size())) {
                EntryData entry = new EntryData();
                names.forEach((type, name) -> entry.entity()
                        .add(new EntityData()
                                .setEntityType(type)
                                .setEntityName(name.equals(QuotaEntity.DEFAULT) ? null : name)));
                quota.limits()
                        .forEach((key, value) ->
                                entry.values().add(new ValueData().setKey(key).setValue(value)));
                entries.add(entry);
            }
        }
        return completedFuture(new DescribeClientQuotasResponseData().setEntries(entries));
    }

    private static void checkMatchType(ComponentData component) {
        byte type = component.matchType();
        if (type < MATCH_EXACT || type > MATCH_ANY || (type == MATCH_EXACT) == (component.match() == null)) {
            throw Errors.INVALID_REQUEST.exception("A filter must match an exact name, the default or any name.");
        }
    }

    private static boolean matches(ComponentData component, @Nullable String name) {
        return switch (component.matchType()) {
            case MATCH_EXACT ->
                component.entityType().equals(IP)
                        ? Origin.parseAddress(component.match())
                                .filter(address -> address.equals(name))
                                .isPresent()
                        : component.match().equals(name);
            case MATCH_DEFAULT -> QuotaEntity.DEFAULT.equals(name);
            default -> name != null;
        };
    }

    private static Map<String, String> names(QuotaEntity entity) {
        Map<String, String> names = new LinkedHashMap<>();
        names.put(USER, entity.user());
        names.put(CLIENT_ID, entity.clientId());
        names.put(IP, entity.ip());
        names.values().removeIf(Objects::isNull);
        return names;
    }

    private CompletableFuture<AlterClientQuotasResponseData> alter(
            RequestContext context, AlterClientQuotasRequestData request) {
        return Futures.inTurn(
                        workers,
                        request.entries(),
                        entry -> alter(context, entry, request.validateOnly()).thenApply(done -> result(entry)),
                        (entry, failure) -> result(entry)
                                .setErrorCode(KafkaErrors.ofCluster(failure).code())
                                .setErrorMessage(KafkaErrors.message(failure)))
                .thenApply(results -> new AlterClientQuotasResponseData().setEntries(results));
    }

    private CompletableFuture<Void> alter(
            RequestContext context, AlterClientQuotasRequestData.EntryData entry, boolean validateOnly) {
        checkTypes(entry.entity().stream()
                .map(AlterClientQuotasRequestData.EntityData::entityType)
                .toList());
        Map<String, String> names = new HashMap<>();
        entry.entity()
                .forEach(part -> names.put(
                        part.entityType(), Objects.requireNonNullElse(part.entityName(), QuotaEntity.DEFAULT)));
        Duplicates<String> duplicates = new Duplicates<>(entry.ops().stream().map(OpData::key));
        Map<String, Double> set = new HashMap<>();
        Set<String> unset = new HashSet<>();
        for (OpData op : entry.ops()) {
            duplicates.reject(op.key());
            if (op.remove()) {
                unset.add(op.key());
            } else {
                set.put(op.key(), op.value());
            }
        }
        QuotaEntity entity = new QuotaEntity(names.get(USER), names.get(CLIENT_ID), names.get(IP));
        return admin.alterQuota(context.principal(), entity, set, unset, validateOnly);
    }

    private static AlterClientQuotasResponseData.EntryData result(AlterClientQuotasRequestData.EntryData entry) {
        return new AlterClientQuotasResponseData.EntryData()
                .setEntity(entry.entity().stream()
                        .map(part -> new AlterClientQuotasResponseData.EntityData()
                                .setEntityType(part.entityType())
                                .setEntityName(part.entityName()))
                        .toList());
    }

    private static void checkTypes(List<String> types) {
        Duplicates<String> duplicates = new Duplicates<>(types.stream());
        for (String type : types) {
            if (!List.of(USER, CLIENT_ID, IP).contains(type)) {
                throw Errors.INVALID_REQUEST.exception("entity type: '" + type + "' (expected: user, client-id or ip)");
            }
            duplicates.reject(type);
        }
    }
}
