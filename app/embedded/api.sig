#Signature file v4.1
#Version 

CLSS public abstract interface java.lang.AutoCloseable
meth public abstract void close() throws java.lang.Exception

CLSS public java.lang.Object
cons public init()
meth protected java.lang.Object clone() throws java.lang.CloneNotSupportedException
meth protected void finalize() throws java.lang.Throwable
 anno 0 java.lang.Deprecated(boolean forRemoval=false, java.lang.String since="9")
meth public boolean equals(java.lang.Object)
meth public final java.lang.Class<?> getClass()
meth public final void notify()
meth public final void notifyAll()
meth public final void wait() throws java.lang.InterruptedException
meth public final void wait(long) throws java.lang.InterruptedException
meth public final void wait(long,int) throws java.lang.InterruptedException
meth public int hashCode()
meth public java.lang.String toString()

CLSS public abstract interface java.lang.annotation.Annotation
meth public abstract boolean equals(java.lang.Object)
meth public abstract int hashCode()
meth public abstract java.lang.Class<? extends java.lang.annotation.Annotation> annotationType()
meth public abstract java.lang.String toString()

CLSS public abstract interface !annotation java.lang.annotation.Documented
 anno 0 java.lang.annotation.Documented()
 anno 0 java.lang.annotation.Retention(java.lang.annotation.RetentionPolicy value=RUNTIME)
 anno 0 java.lang.annotation.Target(java.lang.annotation.ElementType[] value=[ANNOTATION_TYPE])
intf java.lang.annotation.Annotation

CLSS public abstract interface !annotation java.lang.annotation.Retention
 anno 0 java.lang.annotation.Documented()
 anno 0 java.lang.annotation.Retention(java.lang.annotation.RetentionPolicy value=RUNTIME)
 anno 0 java.lang.annotation.Target(java.lang.annotation.ElementType[] value=[ANNOTATION_TYPE])
intf java.lang.annotation.Annotation
meth public abstract java.lang.annotation.RetentionPolicy value()

CLSS public abstract interface !annotation java.lang.annotation.Target
 anno 0 java.lang.annotation.Documented()
 anno 0 java.lang.annotation.Retention(java.lang.annotation.RetentionPolicy value=RUNTIME)
 anno 0 java.lang.annotation.Target(java.lang.annotation.ElementType[] value=[ANNOTATION_TYPE])
intf java.lang.annotation.Annotation
meth public abstract java.lang.annotation.ElementType[] value()

CLSS public final org.consulkv.embedded.EmbeddedAgent
innr public final static Builder
intf java.lang.AutoCloseable
meth public int dnsPort()
meth public java.lang.String joinAddress()
meth public java.net.URI address()
meth public static org.consulkv.embedded.EmbeddedAgent start()
meth public static org.consulkv.embedded.EmbeddedAgent$Builder builder()
meth public void close()
supr java.lang.Object
hfds BIND_ATTEMPTS,WATCHDOG,agent,builder,coreActions,settings,stopActions
hcls ApplicationLog

CLSS public final static org.consulkv.embedded.EmbeddedAgent$Builder
 outer org.consulkv.embedded.EmbeddedAgent
meth public org.consulkv.embedded.EmbeddedAgent start()
meth public org.consulkv.embedded.EmbeddedAgent$Builder config(java.lang.String)
meth public org.consulkv.embedded.EmbeddedAgent$Builder dataDirectory(java.nio.file.Path)
meth public org.consulkv.embedded.EmbeddedAgent$Builder meterRegistry(io.micrometer.core.instrument.MeterRegistry)
supr java.lang.Object
hfds directory,fragments,reachable,registries,time

CLSS public final org.consulkv.embedded.EmbeddedCluster
intf java.lang.AutoCloseable
meth public int leader()
meth public java.util.List<org.consulkv.embedded.EmbeddedAgent> servers()
meth public static org.consulkv.embedded.EmbeddedCluster start(int,java.lang.String)
meth public void advance(java.time.Duration)
meth public void checkpoint()
meth public void close()
meth public void cut(int,int)
meth public void heal()
meth public void reset()
meth public void restart(int)
meth public void stop(int)
supr java.lang.Object
hfds MAX_ADVANCE,MAX_SERVERS,MAX_SETTLE_ROUNDS,MAX_STEPS,closed,cutLinks,directory,savedRegistrations,savedState,servers,stopped,time
hcls Link

CLSS abstract interface org.consulkv.embedded.package-info
 anno 0 org.jspecify.annotations.NullMarked()

CLSS public abstract interface !annotation org.jspecify.annotations.NullMarked
 anno 0 java.lang.annotation.Documented()
 anno 0 java.lang.annotation.Retention(java.lang.annotation.RetentionPolicy value=RUNTIME)
 anno 0 java.lang.annotation.Target(java.lang.annotation.ElementType[] value=[MODULE, PACKAGE, TYPE, METHOD, CONSTRUCTOR])
intf java.lang.annotation.Annotation

