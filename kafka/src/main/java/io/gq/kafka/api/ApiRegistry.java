package io.gq.kafka.api;

import java.util.Arrays;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersion;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/** The APIs that the listener serves, and therefore advertises. It is filled before the listener starts and only read afterwards. */
public final class ApiRegistry {
    private final Map<ApiKeys, Api> apis = new EnumMap<>(ApiKeys.class);
    private final Map<ConfigResource.Type, ConfigStore> configs = new EnumMap<>(ConfigResource.Type.class);

    /**
     * An API and its versions, both bounds included.
     *
     * @param errors chooses the error code when a request fails as a whole
     */
    public record Api(
            ApiKeys key,
            short versionMin,
            short versionMax,
            Function<Throwable, Errors> errors,
            ApiHandler<ApiMessage> handler) {
        public boolean supports(short version) {
            return version >= versionMin && version <= versionMax;
        }
    }

    /** Adds an API whose failures are mapped by {@link KafkaErrors#of}. */
    public <Q extends ApiMessage> void add(Class<Q> type, int versionMin, int versionMax, ApiHandler<Q> handler) {
        add(type, versionMin, versionMax, KafkaErrors::of, handler);
    }

    /** The versions are explicit so that upgrading the codec library cannot advertise semantics that no handler implements. */
    public <Q extends ApiMessage> void add(
            Class<Q> type, int versionMin, int versionMax, Function<Throwable, Errors> errors, ApiHandler<Q> handler) {
        ApiKeys key = keyOf(type);
        if (versionMin < key.oldestVersion() || versionMax > key.latestVersion(false)) {
            throw new IllegalArgumentException("versions of %s: %d to %d (expected: within %d to %d)"
                    .formatted(key.name, versionMin, versionMax, key.oldestVersion(), key.latestVersion(false)));
        }
        Api api = new Api(
                key,
                (short) versionMin,
                (short) versionMax,
                errors,
                (context, request) -> handler.handle(context, type.cast(request)));
        if (apis.putIfAbsent(key, api) != null) {
            throw new IllegalArgumentException(key.name + " is already registered");
        }
    }

    /** Replaces the handlers of the APIs that were added so far. */
    public void wrap(BiFunction<ApiKeys, ApiHandler<ApiMessage>, ApiHandler<ApiMessage>> wrapper) {
        apis.replaceAll((key, api) ->
                new Api(key, api.versionMin(), api.versionMax(), api.errors(), wrapper.apply(key, api.handler())));
    }

    /** Makes a type of resource available to the config APIs. */
    public void addConfigs(ConfigResource.Type type, ConfigStore store) {
        configs.put(type, store);
    }

    public Optional<ConfigStore> configs(ConfigResource.Type type) {
        return Optional.ofNullable(configs.get(type));
    }

    public Optional<Api> find(short key) {
        return ApiKeys.hasId(key) ? Optional.ofNullable(apis.get(ApiKeys.forId(key))) : Optional.empty();
    }

    /** Returns the body of a successful ApiVersions response. */
    public ApiVersionsResponseData advertised() {
        ApiVersionsResponseData response = new ApiVersionsResponseData();
        for (Api api : apis.values()) {
            // librdkafka silently disables gzip, snappy and lz4 unless Produce v0 is listed. Kafka also lists it
            // without serving it.
            short versionMin = api.key() == ApiKeys.PRODUCE ? 0 : api.versionMin();
            response.apiKeys()
                    .add(new ApiVersion()
                            .setApiKey(api.key().id)
                            .setMinVersion(versionMin)
                            .setMaxVersion(api.versionMax()));
        }
        return response;
    }

    private static ApiKeys keyOf(Class<?> type) {
        return Arrays.stream(ApiKeys.values())
                .filter(key -> type.getSimpleName().equals(key.name + "RequestData"))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(type + " is not a Kafka request"));
    }
}
