package io.gq.simulation.jvm;

import static org.objectweb.asm.Opcodes.ACC_STATIC;
import static org.objectweb.asm.Opcodes.ACC_SYNCHRONIZED;
import static org.objectweb.asm.Opcodes.ALOAD;
import static org.objectweb.asm.Opcodes.ASM9;
import static org.objectweb.asm.Opcodes.ATHROW;
import static org.objectweb.asm.Opcodes.F_FULL;
import static org.objectweb.asm.Opcodes.H_INVOKESTATIC;
import static org.objectweb.asm.Opcodes.INVOKESPECIAL;
import static org.objectweb.asm.Opcodes.INVOKESTATIC;
import static org.objectweb.asm.Opcodes.IRETURN;
import static org.objectweb.asm.Opcodes.MONITORENTER;
import static org.objectweb.asm.Opcodes.MONITOREXIT;
import static org.objectweb.asm.Opcodes.RETURN;

import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.Handle;
import org.objectweb.asm.Label;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Type;

/** Turns every {@code synchronized} of a class into calls of {@link Monitors}, and redirects the calls that have {@link Replacements}. */
final class Rewriter extends ClassVisitor {

    private static final String MONITORS = "io/gq/simulation/jvm/Monitors";

    private final Replacements replacements;
    private final String enter;
    private String className = "";

    /** @param preemptible whether a task may lose the processor before it enters a monitor */
    Rewriter(ClassVisitor next, Replacements replacements, boolean preemptible) {
        super(ASM9, next);
        this.replacements = replacements;
        this.enter = preemptible ? "enterPreemptibly" : "enter";
    }

    @Override
    public void visit(int version, int access, String name, String signature, String parent, String[] interfaces) {
        className = name;
        super.visit(version, access, name, signature, parent, interfaces);
    }

    @Override
    public MethodVisitor visitMethod(
            int access, String name, String descriptor, String signature, String[] exceptions) {
        MethodVisitor calls =
                new Calls(super.visitMethod(access & ~ACC_SYNCHRONIZED, name, descriptor, signature, exceptions));
        return (access & ACC_SYNCHRONIZED) == 0 ? calls : new SynchronizedBody(calls, (access & ACC_STATIC) != 0);
    }

    private final class Calls extends MethodVisitor {

        Calls(MethodVisitor next) {
            super(ASM9, next);
        }

        @Override
        public void visitInsn(int opcode) {
            if (opcode == MONITORENTER || opcode == MONITOREXIT) {
                String name = opcode == MONITORENTER ? enter : "exit";
                super.visitMethodInsn(INVOKESTATIC, MONITORS, name, "(Ljava/lang/Object;)V", false);
            } else {
                super.visitInsn(opcode);
            }
        }

        @Override
        public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
            // A substitute that called the overriding method again would never return.
            String wanted = opcode == INVOKESPECIAL ? name + "OfSuperclass" : name;
            Handle substitute = replacements.find(opcode == INVOKESTATIC, owner, wanted, descriptor);
            if (substitute == null) {
                super.visitMethodInsn(opcode, owner, name, descriptor, isInterface);
            } else {
                super.visitMethodInsn(INVOKESTATIC, substitute.getOwner(), wanted, substitute.getDesc(), false);
            }
        }

        /** Method references. */
        @Override
        public void visitInvokeDynamicInsn(String name, String descriptor, Handle bootstrap, Object... arguments) {
            Object[] replaced = arguments.clone();
            for (int i = 0; i < replaced.length; i++) {
                if (replaced[i] instanceof Handle target) {
                    Handle substitute = replacements.find(
                            target.getTag() == H_INVOKESTATIC, target.getOwner(), target.getName(), target.getDesc());
                    replaced[i] = substitute == null ? target : substitute;
                }
            }
            super.visitInvokeDynamicInsn(name, descriptor, bootstrap, replaced);
        }
    }

    /** Wraps the body of a synchronized method in an explicit entry and exit. */
    private final class SynchronizedBody extends MethodVisitor {

        private final boolean isStatic;
        private final Label start = new Label();

        SynchronizedBody(MethodVisitor next, boolean isStatic) {
            super(ASM9, next);
            this.isStatic = isStatic;
        }

        @Override
        public void visitCode() {
            super.visitCode();
            monitor(MONITORENTER);
            super.visitLabel(start);
        }

        @Override
        public void visitInsn(int opcode) {
            if (opcode >= IRETURN && opcode <= RETURN) {
                monitor(MONITOREXIT);
            }
            super.visitInsn(opcode);
        }

        @Override
        public void visitMaxs(int stack, int locals) {
            Label handler = new Label();
            super.visitTryCatchBlock(start, handler, handler, null); // last, so that the body's own handlers come first
            super.visitLabel(handler);
            super.visitFrame(
                    F_FULL, isStatic ? 0 : 1, new Object[] {className}, 1, new Object[] {"java/lang/Throwable"});
            monitor(MONITOREXIT);
            super.visitInsn(ATHROW);
            super.visitMaxs(stack, locals);
        }

        private void monitor(int opcode) {
            if (isStatic) {
                super.visitLdcInsn(Type.getObjectType(className));
            } else {
                super.visitVarInsn(ALOAD, 0);
            }
            super.visitInsn(opcode);
        }
    }
}
