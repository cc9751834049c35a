package io.gq.simulation.jvm;

import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.AnnotationVisitor;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.Handle;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;

/** The methods that are marked with {@link Replaces}. Reflection would load the types in their signatures before those can be rewritten. */
final class Replacements {

    private record Call(boolean isStatic, String owner, String name, String descriptor) {}

    private final Map<Call, Handle> byCall = new HashMap<>();

    private Replacements() {}

    /** @param classNames simple names in this package */
    static Replacements of(String... classNames) throws IOException {
        Replacements all = new Replacements();
        for (String name : classNames) {
            try (InputStream bytes = Replacements.class.getResourceAsStream(name + ".class")) {
                all.read(new ClassReader(bytes));
            }
        }
        return all;
    }

    @Nullable
    Handle find(boolean isStatic, String owner, String name, String descriptor) {
        return byCall.get(new Call(isStatic, owner, name, descriptor));
    }

    private void read(ClassReader substitutes) {
        ClassVisitor methods = new ClassVisitor(Opcodes.ASM9) {
            @Override
            public MethodVisitor visitMethod(
                    int access, String name, String descriptor, String signature, String[] exceptions) {
                return annotationsOf(
                        new Handle(Opcodes.H_INVOKESTATIC, substitutes.getClassName(), name, descriptor, false));
            }
        };
        substitutes.accept(methods, ClassReader.SKIP_CODE);
    }

    private MethodVisitor annotationsOf(Handle substitute) {
        AnnotationVisitor owners = new AnnotationVisitor(Opcodes.ASM9) {
            @Override
            public AnnotationVisitor visitArray(String name) {
                return this;
            }

            @Override
            public void visit(String name, Object owner) {
                add(((Type) owner).getInternalName(), substitute);
            }
        };
        return new MethodVisitor(Opcodes.ASM9) {
            @Override
            public @Nullable AnnotationVisitor visitAnnotation(String type, boolean visible) {
                return type.equals(Type.getDescriptor(Replaces.class)) ? owners : null;
            }
        };
    }

    private void add(String owner, Handle substitute) {
        String descriptor = substitute.getDesc();
        byCall.put(new Call(true, owner, substitute.getName(), descriptor), substitute);
        Type[] parameters = Type.getArgumentTypes(descriptor);
        if (parameters.length > 0) {
            String withoutReceiver = Type.getMethodDescriptor(
                    Type.getReturnType(descriptor), Arrays.copyOfRange(parameters, 1, parameters.length));
            byCall.put(new Call(false, owner, substitute.getName(), withoutReceiver), substitute);
        }
    }
}
