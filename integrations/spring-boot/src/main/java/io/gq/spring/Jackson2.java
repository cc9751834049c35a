package io.gq.spring;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonSerializable;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.jsontype.TypeSerializer;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.node.TextNode;
import com.fasterxml.jackson.databind.ser.BeanSerializerModifier;
import com.fasterxml.jackson.databind.ser.ContainerSerializer;
import com.fasterxml.jackson.databind.ser.impl.UnknownSerializer;
import com.fasterxml.jackson.databind.ser.std.BeanSerializerBase;
import com.fasterxml.jackson.databind.ser.std.CalendarSerializer;
import com.fasterxml.jackson.databind.ser.std.DateSerializer;
import com.fasterxml.jackson.databind.ser.std.StdSerializer;
import com.fasterxml.jackson.databind.type.TypeBindings;
import com.fasterxml.jackson.databind.type.TypeFactory;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.reflect.Method;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.util.function.SingletonSupplier;

/** Jackson 2, the default of Spring Boot 3.5. */
final class Jackson2 implements JsonLibrary {

    private static final JsonFactory STRICT = new JsonFactory();

    private final ObjectMapper mapper;
    // Copied on first use, because applications still configure their mapper while they start.
    private final Supplier<ObjectMapper> standard = SingletonSupplier.of(this::standardCopy);
    private final Supplier<List<ObjectMapper>> fallbacks = SingletonSupplier.of(this::fallbackCopies);

    Jackson2(ObjectMapper mapper) {
        this.mapper = mapper;
    }

    static Optional<JsonLibrary> find(ListableBeanFactory beans) {
        return JsonLibraries.mapper(beans, ObjectMapper.class).map(Jackson2::new);
    }

    private boolean writesJson() {
        String format = mapper.getFactory().getFormatName();
        return format == null || format.equals(JsonFactory.FORMAT_NAME_JSON);
    }

    @SuppressWarnings("deprecation") // applications can still disable the features for empty arrays and null values
    private ObjectMapper standardCopy() {
        return (writesJson() ? new Copy(mapper) : new ObjectMapper().findAndRegisterModules())
                .disable(SerializationFeature.INDENT_OUTPUT)
                .disable(SerializationFeature.WRAP_ROOT_VALUE)
                .disable(SerializationFeature.WRITE_SINGLE_ELEM_ARRAYS_UNWRAPPED)
                .enable(SerializationFeature.WRITE_EMPTY_JSON_ARRAYS)
                .enable(SerializationFeature.WRITE_NULL_MAP_VALUES)
                .disable(DeserializationFeature.UNWRAP_ROOT_VALUE)
                .setDefaultPropertyInclusion(
                        JsonInclude.Value.construct(JsonInclude.Include.ALWAYS, JsonInclude.Include.ALWAYS))
                .registerModule(new SimpleModule("gq")
                        .addSerializer(new Rejecting(Future.class, FUTURE))
                        .setSerializerModifier(new Lossless()));
    }

    private List<ObjectMapper> fallbackCopies() {
        List<ObjectMapper> copies = new ArrayList<>();
        if (!writesJson() || mapper.isEnabled(DeserializationFeature.UNWRAP_ROOT_VALUE)) {
            copies.add(standard.get());
        }
        if (mapper.getDeserializationConfig().getDefaultTyper(null) != null) {
            copies.add(standardCopy().deactivateDefaultTyping());
        }
        return copies;
    }

    @Override
    public void write(Object value, OutputStream out) throws IOException {
        standard.get().writeValue(out, new Typed(value));
    }

    @Override
    public @Nullable Object read(String json, Type type) throws IOException {
        try {
            return read(mapper, json, type);
        } catch (IOException failure) {
            for (ObjectMapper fallback : fallbacks.get()) {
                try {
                    return read(fallback, json, type);
                } catch (IOException e) {
                    failure.addSuppressed(e);
                }
            }
            throw failure;
        }
    }

    private static @Nullable Object read(ObjectMapper with, String json, Type type) throws IOException {
        JavaType target = with.constructType(type);
        ObjectReader reader = with.readerFor(target).with(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);
        return (target.isPrimitive() ? reader.with(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES) : reader)
                .readValue(json);
    }

    @Override
    public boolean isJson(String text) throws IOException {
        try (JsonParser parser = STRICT.createParser(text)) {
            return parser.nextToken() != null && parser.skipChildren().nextToken() == null;
        } catch (JsonParseException e) {
            return false;
        }
    }

    @Override
    public String quote(String text) {
        return TextNode.valueOf(text).toString();
    }

    @Override
    public List<Type> parameterTypes(Class<?> subclass, Method method) {
        TypeFactory types = mapper.getTypeFactory();
        TypeBindings bindings = types.constructType(subclass)
                .findSuperType(method.getDeclaringClass())
                .getBindings();
        return Arrays.stream(method.getGenericParameterTypes())
                .<Type>map(parameter -> types.resolveMemberType(parameter, bindings))
                .toList();
    }

    @Override
    public Class<?> rawClass(Type type) {
        return mapper.constructType(type).getRawClass();
    }

    @Override
    public boolean holdsText(Type type) {
        JavaType target = mapper.constructType(type);
        return target.isReferenceType()
                ? holdsText(target.getContentType())
                : target.isTypeOrSuperTypeOf(String.class) || target.isTypeOrSuperTypeOf(TextNode.class);
    }

    @Override
    public String describe(Type type) {
        return mapper.constructType(type).toCanonical();
    }

    /** Has a factory with the standard syntax, and copies a subclass too, which {@link ObjectMapper#copy} rejects. */
    private static final class Copy extends ObjectMapper {
        private static final long serialVersionUID = 1L;

        Copy(ObjectMapper original) {
            super(original, new JsonFactory());
        }
    }

    private static final class Rejecting extends StdSerializer<Object> {
        private static final long serialVersionUID = 1L;

        private final String problem;

        Rejecting(Class<?> type, String problem) {
            super(type, false);
            this.problem = problem;
        }

        @Override
        public void serialize(Object value, JsonGenerator generator, SerializerProvider provider) throws IOException {
            provider.reportMappingProblem(problem);
        }

        @Override
        public void serializeWithType(
                Object value, JsonGenerator generator, SerializerProvider provider, TypeSerializer unused)
                throws IOException {
            serialize(value, generator, provider);
        }
    }

    private static final class Lossless extends BeanSerializerModifier {
        private static final long serialVersionUID = 1L;

        @Override
        public JsonSerializer<?> modifySerializer(
                SerializationConfig config, BeanDescription bean, JsonSerializer<?> serializer) {
            if (serializer instanceof DateSerializer dates && DateFormats.rounds(config.getDateFormat())) {
                return dates.withFormat(true, null);
            }
            if (serializer instanceof CalendarSerializer dates && DateFormats.rounds(config.getDateFormat())) {
                return dates.withFormat(true, null);
            }
            boolean empty = (serializer instanceof UnknownSerializer || serializer instanceof BeanSerializerBase)
                    && !serializer.properties().hasNext()
                    && bean.findAnyGetter() == null;
            Class<?> type = bean.getBeanClass();
            return empty && HiddenData.isIn(type) ? new Rejecting(type, HiddenData.problem(type)) : serializer;
        }
    }

    /** A value whose {@linkplain Containers elements} keep their type ids. */
    private static final class Typed extends JsonSerializable.Base {
        private final Object value;

        Typed(Object value) {
            this.value = value;
        }

        @Override
        public void serialize(JsonGenerator generator, SerializerProvider provider) throws IOException {
            provider.defaultSerializeValue(
                    isErased(provider) ? Containers.wrapElements(value, Typed::new) : value, generator);
        }

        @Override
        public void serializeWithType(JsonGenerator generator, SerializerProvider provider, TypeSerializer unused)
                throws IOException {
            serialize(generator, provider);
        }

        /** Excludes containers with a serializer or type id of their own, and default typing, which would name the copy's class. */
        private boolean isErased(SerializerProvider provider) throws IOException {
            if (provider.getConfig().getDefaultTyper(null) != null) {
                return false;
            }
            return value instanceof Optional
                    || (provider.findTypedValueSerializer(value.getClass(), true, null)
                                    instanceof ContainerSerializer<?> container
                            && (container.getContentType().isJavaLangObject()
                                    || container.getContentType().isContainerType()));
        }
    }
}
