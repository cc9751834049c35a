package io.gq.spring;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.reflect.Method;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ListableBeanFactory;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.exc.StreamReadException;
import tools.jackson.core.json.JsonWriteFeature;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JacksonSerializable;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.jsontype.TypeSerializer;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.node.StringNode;
import tools.jackson.databind.ser.ValueSerializerModifier;
import tools.jackson.databind.ser.bean.BeanSerializerBase;
import tools.jackson.databind.ser.impl.UnknownSerializer;
import tools.jackson.databind.ser.jdk.JavaUtilCalendarSerializer;
import tools.jackson.databind.ser.jdk.JavaUtilDateSerializer;
import tools.jackson.databind.ser.std.StdContainerSerializer;
import tools.jackson.databind.ser.std.StdSerializer;
import tools.jackson.databind.type.TypeBindings;
import tools.jackson.databind.type.TypeFactory;

/** Jackson 3, the default of Spring Boot 4. */
final class Jackson3 implements JsonLibrary {

    private final JsonMapper mapper;
    private final JsonMapper standard;
    private final List<JsonMapper> fallbacks = new ArrayList<>();

    Jackson3(JsonMapper mapper) {
        this.mapper = mapper;
        this.standard = standardCopy(mapper);
        if (mapper.isEnabled(DeserializationFeature.UNWRAP_ROOT_VALUE)) {
            fallbacks.add(standard);
        }
        if (mapper.deserializationConfig().getDefaultTyper(null) != null) {
            fallbacks.add(standard.rebuild().deactivateDefaultTyping().build());
        }
    }

    static Optional<JsonLibrary> find(ListableBeanFactory beans) {
        return JsonLibraries.mapper(beans, JsonMapper.class).map(Jackson3::new);
    }

    @SuppressWarnings("deprecation") // applications can still disable the feature for empty arrays
    private static JsonMapper standardCopy(JsonMapper mapper) {
        return mapper.rebuild()
                .disable(
                        SerializationFeature.INDENT_OUTPUT,
                        SerializationFeature.WRAP_ROOT_VALUE,
                        SerializationFeature.WRITE_SINGLE_ELEM_ARRAYS_UNWRAPPED)
                .enable(SerializationFeature.WRITE_EMPTY_JSON_ARRAYS)
                .enable(JsonWriteFeature.QUOTE_PROPERTY_NAMES, JsonWriteFeature.WRITE_NAN_AS_STRINGS)
                .disable(JsonWriteFeature.WRITE_NUMBERS_AS_STRINGS)
                .disable(DeserializationFeature.UNWRAP_ROOT_VALUE)
                .changeDefaultPropertyInclusion(
                        own -> JsonInclude.Value.construct(JsonInclude.Include.ALWAYS, JsonInclude.Include.ALWAYS))
                .addModule(new SimpleModule("gq")
                        .addSerializer(new Rejecting(Future.class, FUTURE))
                        .setSerializerModifier(new Lossless()))
                .build();
    }

    @Override
    public void write(Object value, OutputStream out) throws IOException {
        try {
            standard.writeValue(out, new Typed(value));
        } catch (JacksonException e) {
            throw checked(e);
        }
    }

    @Override
    public @Nullable Object read(String json, Type type) throws IOException {
        try {
            return read(mapper, json, type);
        } catch (JacksonException failure) {
            for (JsonMapper fallback : fallbacks) {
                try {
                    return read(fallback, json, type);
                } catch (JacksonException e) {
                    failure.addSuppressed(e);
                }
            }
            throw checked(failure);
        }
    }

    private static @Nullable Object read(JsonMapper with, String json, Type type) {
        JavaType target = with.constructType(type);
        ObjectReader reader = with.readerFor(target).with(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);
        return (target.isPrimitive() ? reader.with(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES) : reader)
                .readValue(json);
    }

    private static IOException checked(JacksonException failure) {
        return new IOException(failure.getMessage(), failure);
    }

    @Override
    public boolean isJson(String text) throws IOException {
        try (JsonParser parser = JsonMapper.shared().createParser(text)) {
            return parser.nextToken() != null && parser.skipChildren().nextToken() == null;
        } catch (StreamReadException e) {
            return false;
        } catch (JacksonException e) {
            throw checked(e);
        }
    }

    @Override
    public String quote(String text) {
        return JsonMapper.shared().writeValueAsString(text);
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
                : target.isTypeOrSuperTypeOf(String.class) || target.isTypeOrSuperTypeOf(StringNode.class);
    }

    @Override
    public String describe(Type type) {
        return mapper.constructType(type).toCanonical();
    }

    private static final class Rejecting extends StdSerializer<Object> {
        private final String problem;

        Rejecting(Class<?> type, String problem) {
            super(type);
            this.problem = problem;
        }

        @Override
        public void serialize(Object value, JsonGenerator generator, SerializationContext context) {
            context.reportMappingProblem(problem);
        }

        @Override
        public void serializeWithType(
                Object value, JsonGenerator generator, SerializationContext context, TypeSerializer unused) {
            serialize(value, generator, context);
        }
    }

    private static final class Lossless extends ValueSerializerModifier {
        private static final long serialVersionUID = 1L;

        @Override
        public ValueSerializer<?> modifySerializer(
                SerializationConfig config, BeanDescription.Supplier bean, ValueSerializer<?> serializer) {
            if (serializer instanceof JavaUtilDateSerializer dates && DateFormats.rounds(config.getDateFormat())) {
                return dates.withFormat(true, null);
            }
            if (serializer instanceof JavaUtilCalendarSerializer dates && DateFormats.rounds(config.getDateFormat())) {
                return dates.withFormat(true, null);
            }
            boolean empty = (serializer instanceof UnknownSerializer || serializer instanceof BeanSerializerBase)
                    && !serializer.properties().hasNext();
            Class<?> type = bean.getBeanClass();
            return empty && HiddenData.isIn(type) ? new Rejecting(type, HiddenData.problem(type)) : serializer;
        }
    }

    /** A value whose {@linkplain Containers elements} keep their type ids. */
    private static final class Typed extends JacksonSerializable.Base {
        private final Object value;

        Typed(Object value) {
            this.value = value;
        }

        @Override
        public void serialize(JsonGenerator generator, SerializationContext context) {
            context.writeValue(generator, isErased(context) ? Containers.wrapElements(value, Typed::new) : value);
        }

        @Override
        public void serializeWithType(JsonGenerator generator, SerializationContext context, TypeSerializer unused) {
            serialize(generator, context);
        }

        /** Excludes containers with a serializer or type id of their own, and default typing, which would name the copy's class. */
        private boolean isErased(SerializationContext context) {
            if (context.getConfig().getDefaultTyper(null) != null) {
                return false;
            }
            return value instanceof Optional
                    || (context.findTypedValueSerializer(value.getClass(), true)
                                    instanceof StdContainerSerializer<?> container
                            && (container.getContentType().isJavaLangObject()
                                    || container.getContentType().isContainerType()));
        }
    }
}
