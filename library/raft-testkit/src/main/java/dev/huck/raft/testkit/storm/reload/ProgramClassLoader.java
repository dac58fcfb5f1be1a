package dev.huck.raft.testkit.storm.reload;

/** Defines rewritten copies of a user's classes, and shares all other classes with the test. */
final class ProgramClassLoader extends ClassLoader {
    private final ProgramClasses program;
    private final JvmVariation variation;

    ProgramClassLoader(ProgramClasses program, JvmVariation variation) {
        super(program.loader());
        this.program = program;
        this.variation = variation;
        ShiftedClock.class.getModule().addExports(ShiftedClock.class.getPackageName(), getUnnamedModule());
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        synchronized (getClassLoadingLock(name)) {
            Class<?> loaded = findLoadedClass(name);
            if (loaded != null) {
                return loaded;
            }
            Class<?> original = program.original(name);
            if (!program.contains(original)) {
                return original;
            }
            byte[] rewritten = CallRewriter.rewrite(ProgramClasses.classFile(original), variation);
            return defineClass(name, rewritten, 0, rewritten.length, original.getProtectionDomain());
        }
    }
}
