#Signature file v4.1
#Version 

CLSS public abstract interface !annotation io.grpc.ExperimentalApi
 anno 0 java.lang.annotation.Documented()
 anno 0 java.lang.annotation.Retention(java.lang.annotation.RetentionPolicy value=CLASS)
 anno 0 java.lang.annotation.Target(java.lang.annotation.ElementType[] value=[ANNOTATION_TYPE, CONSTRUCTOR, FIELD, METHOD, PACKAGE, TYPE])
intf java.lang.annotation.Annotation
meth public abstract java.lang.String value()

CLSS public abstract io.grpc.NameResolver
 anno 0 io.grpc.ExperimentalApi(java.lang.String value="https://github.com/grpc/grpc-java/issues/1770")
cons public init()
fld public final static io.grpc.Attributes$Key<java.lang.String> ATTR_BACKEND_SERVICE
 anno 0 io.grpc.ExperimentalApi(java.lang.String value="https://github.com/grpc/grpc-java/issues/11989")
innr public abstract interface static !annotation ResolutionResultAttr
innr public abstract interface static Listener
innr public abstract static Factory
innr public abstract static Listener2
innr public abstract static ServiceConfigParser
innr public final static Args
innr public final static ConfigOrError
innr public final static ResolutionResult
meth public abstract java.lang.String getServiceAuthority()
meth public abstract void shutdown()
meth public void refresh()
meth public void start(io.grpc.NameResolver$Listener)
meth public void start(io.grpc.NameResolver$Listener2)
supr java.lang.Object

CLSS public abstract static io.grpc.NameResolver$Factory
 outer io.grpc.NameResolver
 anno 0 io.grpc.ExperimentalApi(java.lang.String value="https://github.com/grpc/grpc-java/issues/1770")
cons public init()
meth public abstract io.grpc.NameResolver newNameResolver(java.net.URI,io.grpc.NameResolver$Args)
meth public abstract java.lang.String getDefaultScheme()
meth public io.grpc.NameResolver newNameResolver(io.grpc.Uri,io.grpc.NameResolver$Args)
supr java.lang.Object

CLSS public abstract io.grpc.NameResolverProvider
 anno 0 io.grpc.ExperimentalApi(java.lang.String value="https://github.com/grpc/grpc-java/issues/4159")
cons public init()
meth protected abstract boolean isAvailable()
meth protected abstract int priority()
meth public java.lang.String getScheme()
meth public java.util.Collection<java.lang.Class<? extends java.net.SocketAddress>> getProducedSocketAddressTypes()
supr io.grpc.NameResolver$Factory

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

CLSS public final org.consulkv.grpc.ConsulNameResolverProvider
cons public init()
cons public init(org.consulkv.client.ConsulClient)
cons public init(org.consulkv.client.ConsulClient,java.time.Duration)
meth protected boolean isAvailable()
meth protected int priority()
meth public io.grpc.NameResolver newNameResolver(java.net.URI,io.grpc.NameResolver$Args)
meth public java.lang.String getDefaultScheme()
supr io.grpc.NameResolverProvider
hfds LOADED_PRIORITY,REGISTERED_PRIORITY,SCHEME,TAG,client,emptyGracePeriod,priority

CLSS abstract interface org.consulkv.grpc.package-info
 anno 0 org.jspecify.annotations.NullMarked()

CLSS public abstract interface !annotation org.jspecify.annotations.NullMarked
 anno 0 java.lang.annotation.Documented()
 anno 0 java.lang.annotation.Retention(java.lang.annotation.RetentionPolicy value=RUNTIME)
 anno 0 java.lang.annotation.Target(java.lang.annotation.ElementType[] value=[MODULE, PACKAGE, TYPE, METHOD, CONSTRUCTOR])
intf java.lang.annotation.Annotation

