package io.novakms.mutation;

import java.util.List;
import java.util.stream.IntStream;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.JumpInsnNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.pitest.bytecode.analysis.ClassTree;
import org.pitest.bytecode.analysis.MethodTree;
import org.pitest.coverage.analysis.Block;
import org.pitest.coverage.analysis.ControlFlowAnalyser;
import org.pitest.mutationtest.engine.MutationDetails;
import org.pitest.reloc.asm.ClassReader;
import org.pitest.reloc.asm.tree.ClassNode;

/** The instruction that a mutant changes: a conditional jump, or a call. */
record Site(MethodTree method, AbstractInsnNode instruction, String mutator) {
  static Site of(ClassTree owner, MutationDetails mutant) {
    MethodTree method = owner.method(mutant.getId().getLocation()).orElseThrow();
    return new Site(
        method, method.instructions().get(mutant.getInstructionIndex()), mutant.getMutator());
  }

  boolean isCondition() {
    return instruction instanceof JumpInsnNode;
  }

  /** Returns whether deleting source code could have the same effect as this mutant. */
  boolean isRemoval() {
    if (!(instruction instanceof MethodInsnNode call)) {
      return !alwaysThrows(successor(alwaysJumps()));
    }
    int next = successor(false).getOpcode();
    boolean isStatement = next == Opcodes.POP || next == Opcodes.POP2;
    if (mutator.endsWith(".NakedReceiverMutator")) {
      return call.name.equals("filter")
          || !isStatement
              && call.owner.equals("java/nio/ByteBuffer")
              && call.name.startsWith("put");
    }
    // The compiler adds a null check to every bound method reference.
    return call.desc.endsWith(")V") || isStatement && !call.name.equals("requireNonNull");
  }

  /** Returns the block of the branch that the mutant never takes, or the block after the call. */
  int skippedOrNextBlock(byte[] classFile) {
    int index = method.instructions().indexOf(successor(isCondition() && !alwaysJumps()));
    List<Block> blocks = blocks(classFile);
    return IntStream.range(0, blocks.size())
        .filter(number -> index <= blocks.get(number).getLastInstruction())
        .findFirst()
        .orElse(blocks.size() - 1);
  }

  /** PIT numbers the blocks of its coverage with a relocated copy of ASM. */
  private List<Block> blocks(byte[] classFile) {
    ClassNode owner = new ClassNode();
    new ClassReader(classFile).accept(owner, ClassReader.EXPAND_FRAMES);
    return owner.methods.stream()
        .filter(
            one -> one.name.equals(method.rawNode().name) && one.desc.equals(method.rawNode().desc))
        .map(ControlFlowAnalyser::analyze)
        .findFirst()
        .orElseThrow();
  }

  private boolean alwaysJumps() {
    return mutator.endsWith("_ELSE");
  }

  private AbstractInsnNode successor(boolean jumps) {
    AbstractInsnNode next = jumps ? ((JumpInsnNode) instruction).label : instruction.getNext();
    while (next.getOpcode() < 0) {
      next = next.getNext();
    }
    return next;
  }

  private static boolean alwaysThrows(AbstractInsnNode first) {
    AbstractInsnNode next = first;
    while (next.getOpcode() != Opcodes.ATHROW) {
      int opcode = next.getOpcode();
      if (next instanceof JumpInsnNode
          || opcode >= Opcodes.TABLESWITCH && opcode <= Opcodes.RETURN) {
        return false;
      }
      next = next.getNext();
    }
    return true;
  }
}
