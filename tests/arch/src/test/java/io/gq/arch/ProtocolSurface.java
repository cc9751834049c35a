package io.gq.arch;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.tngtech.archunit.core.domain.JavaMethod;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** The messages, fields, enum values and calls of all proto files, one per line. */
final class ProtocolSurface {

    private static final Path SOURCES = Code.ROOT.resolve("proto/src/main/proto");

    private ProtocolSurface() {}

    static NavigableSet<String> list() throws IOException {
        NavigableSet<String> lines = new TreeSet<>();
        for (FileDescriptor file : files()) {
            file.getMessageTypes().forEach(message -> addMessage(message, lines));
            file.getEnumTypes().forEach(type -> addEnum(type, lines));
            file.getServices().forEach(service -> service.getMethods().forEach(method -> lines.add(call(method))));
        }
        return lines;
    }

    private static List<FileDescriptor> files() throws IOException {
        List<FileDescriptor> files = Code.MAIN.stream()
                .flatMap(type -> type.tryGetMethod("getDescriptor").stream())
                .filter(method -> method.getRawReturnType().isEquivalentTo(FileDescriptor.class))
                .map(ProtocolSurface::descriptor)
                .toList();
        try (Stream<Path> sources = Files.walk(SOURCES)) {
            assertThat(files.stream().map(file -> SOURCES.resolve(file.getName())))
                    .containsExactlyInAnyOrderElementsOf(
                            sources.filter(file -> file.toString().endsWith(".proto"))
                                    .toList());
        }
        return files;
    }

    private static FileDescriptor descriptor(JavaMethod getter) {
        try {
            return (FileDescriptor) getter.reflect().invoke(null);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    private static void addMessage(Descriptor message, Set<String> lines) {
        lines.add(message.getFullName());
        for (FieldDescriptor field : message.getFields()) {
            lines.add("%s = %d %s%s"
                    .formatted(
                            field.getFullName(),
                            field.getNumber(),
                            field.isRepeated() ? "repeated " : "",
                            type(field)));
        }
        message.getNestedTypes().forEach(nested -> addMessage(nested, lines));
        message.getEnumTypes().forEach(type -> addEnum(type, lines));
    }

    private static String type(FieldDescriptor field) {
        return switch (field.getType()) {
            case MESSAGE -> field.getMessageType().getName();
            case ENUM -> field.getEnumType().getName();
            default -> field.getType().name().toLowerCase(Locale.ROOT);
        };
    }

    private static void addEnum(EnumDescriptor type, Set<String> lines) {
        type.getValues().forEach(value -> lines.add(value.getFullName() + " = " + value.getNumber()));
    }

    private static String call(MethodDescriptor method) {
        return "%s: %s%s -> %s%s"
                .formatted(
                        method.getFullName(),
                        method.isClientStreaming() ? "stream " : "",
                        method.getInputType().getName(),
                        method.isServerStreaming() ? "stream " : "",
                        method.getOutputType().getName());
    }
}
