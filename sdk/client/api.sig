#Signature file v4.1
#Version 

CLSS public abstract interface java.io.Serializable

CLSS public abstract interface java.lang.AutoCloseable
meth public abstract void close() throws java.lang.Exception

CLSS public abstract interface java.lang.Comparable<%0 extends java.lang.Object>
meth public abstract int compareTo({java.lang.Comparable%0})

CLSS public abstract java.lang.Enum<%0 extends java.lang.Enum<{java.lang.Enum%0}>>
cons protected init(java.lang.String,int)
innr public final static EnumDesc
intf java.io.Serializable
intf java.lang.Comparable<{java.lang.Enum%0}>
intf java.lang.constant.Constable
meth protected final java.lang.Object clone() throws java.lang.CloneNotSupportedException
meth protected final void finalize()
meth public final boolean equals(java.lang.Object)
meth public final int compareTo({java.lang.Enum%0})
meth public final int hashCode()
meth public final int ordinal()
meth public final java.lang.Class<{java.lang.Enum%0}> getDeclaringClass()
meth public final java.lang.String name()
meth public final java.util.Optional<java.lang.Enum$EnumDesc<{java.lang.Enum%0}>> describeConstable()
meth public java.lang.String toString()
meth public static <%0 extends java.lang.Enum<{%%0}>> {%%0} valueOf(java.lang.Class<{%%0}>,java.lang.String)
supr java.lang.Object

CLSS public java.lang.Exception
cons protected init(java.lang.String,java.lang.Throwable,boolean,boolean)
cons public init()
cons public init(java.lang.String)
cons public init(java.lang.String,java.lang.Throwable)
cons public init(java.lang.Throwable)
supr java.lang.Throwable

CLSS public abstract interface !annotation java.lang.FunctionalInterface
 anno 0 java.lang.annotation.Documented()
 anno 0 java.lang.annotation.Retention(java.lang.annotation.RetentionPolicy value=RUNTIME)
 anno 0 java.lang.annotation.Target(java.lang.annotation.ElementType[] value=[TYPE])
intf java.lang.annotation.Annotation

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

CLSS public abstract java.lang.Record
cons protected init()
meth public abstract boolean equals(java.lang.Object)
meth public abstract int hashCode()
meth public abstract java.lang.String toString()
supr java.lang.Object

CLSS public java.lang.RuntimeException
cons protected init(java.lang.String,java.lang.Throwable,boolean,boolean)
cons public init()
cons public init(java.lang.String)
cons public init(java.lang.String,java.lang.Throwable)
cons public init(java.lang.Throwable)
supr java.lang.Exception

CLSS public java.lang.Throwable
cons protected init(java.lang.String,java.lang.Throwable,boolean,boolean)
cons public init()
cons public init(java.lang.String)
cons public init(java.lang.String,java.lang.Throwable)
cons public init(java.lang.Throwable)
intf java.io.Serializable
meth public final java.lang.Throwable[] getSuppressed()
meth public final void addSuppressed(java.lang.Throwable)
meth public java.lang.StackTraceElement[] getStackTrace()
meth public java.lang.String getLocalizedMessage()
meth public java.lang.String getMessage()
meth public java.lang.String toString()
meth public java.lang.Throwable fillInStackTrace()
meth public java.lang.Throwable getCause()
meth public java.lang.Throwable initCause(java.lang.Throwable)
meth public void printStackTrace()
meth public void printStackTrace(java.io.PrintStream)
meth public void printStackTrace(java.io.PrintWriter)
meth public void setStackTrace(java.lang.StackTraceElement[])
supr java.lang.Object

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

CLSS public abstract interface java.lang.constant.Constable
meth public abstract java.util.Optional<? extends java.lang.constant.ConstantDesc> describeConstable()

CLSS public abstract interface java.util.function.Supplier<%0 extends java.lang.Object>
 anno 0 java.lang.FunctionalInterface()
meth public abstract {java.util.function.Supplier%0} get()

CLSS public final org.consulkv.client.ConfigBinding<%0 extends java.lang.Record>
intf java.util.function.Supplier<{org.consulkv.client.ConfigBinding%0}>
intf org.consulkv.client.Watch
meth public boolean isStale()
meth public java.util.Optional<java.lang.String> problem()
meth public void close()
meth public {org.consulkv.client.ConfigBinding%0} get()
supr java.lang.Object
hfds binder,changes,folders,listener,problem,reads,tracker,updating,value,watches

CLSS public final org.consulkv.client.ConfigSource
meth public !varargs static org.consulkv.client.ConfigSource of(java.lang.String[])
meth public <%0 extends java.lang.Object> org.consulkv.client.ConfigSource withConverter(java.lang.Class<{%%0}>,java.util.function.Function<java.lang.String,? extends {%%0}>)
supr java.lang.Object
hfds converters,folders

CLSS public final org.consulkv.client.ConfigStatus
cons public init(java.util.List<java.lang.String>,java.lang.String,long,org.consulkv.client.ConfigStatus$Refusal)
innr public final static Refusal
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public java.lang.String version()
meth public java.util.List<java.lang.String> prefixes()
meth public long index()
meth public org.consulkv.client.ConfigStatus$Refusal refusal()
supr java.lang.Record
hfds MAX_REASON_LENGTH,index,prefixes,refusal,version

CLSS public final static org.consulkv.client.ConfigStatus$Refusal
 outer org.consulkv.client.ConfigStatus
cons public init(java.lang.String,long,java.lang.String)
cons public init(java.lang.String,long,java.lang.String,java.lang.String)
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public java.lang.String key()
meth public java.lang.String reason()
meth public java.lang.String version()
meth public long index()
supr java.lang.Record
hfds index,key,reason,version

CLSS public final org.consulkv.client.ConfigTracker
cons public init(java.util.List<java.lang.String>)
intf java.util.function.Supplier<org.consulkv.client.ConfigStatus>
meth public org.consulkv.client.ConfigStatus get()
meth public void loaded(java.util.List<org.consulkv.client.KvEntry>,long,boolean)
meth public void refused(java.util.List<org.consulkv.client.KvEntry>,long,java.lang.String,java.lang.String)
supr java.lang.Object
hfds listeners,loaded,status

CLSS public final !enum org.consulkv.client.Consistency
fld public final static org.consulkv.client.Consistency CONSISTENT
fld public final static org.consulkv.client.Consistency DEFAULT
fld public final static org.consulkv.client.Consistency STALE
meth public static org.consulkv.client.Consistency valueOf(java.lang.String)
meth public static org.consulkv.client.Consistency[] values()
supr java.lang.Enum<org.consulkv.client.Consistency>

CLSS public final org.consulkv.client.ConsulClient
innr public final static Builder
intf java.lang.AutoCloseable
meth public java.lang.String request(java.lang.String,java.lang.String,java.lang.String)
meth public org.consulkv.client.Kv kv()
meth public org.consulkv.client.Locks locks()
meth public org.consulkv.client.ServiceIdentity identity(java.lang.String)
meth public org.consulkv.client.Services services()
meth public static org.consulkv.client.ConsulClient of(java.net.URI)
meth public static org.consulkv.client.ConsulClient of(java.util.List<java.net.URI>)
meth public static org.consulkv.client.ConsulClient$Builder builder(java.net.URI)
meth public static org.consulkv.client.ConsulClient$Builder builder(java.util.List<java.net.URI>)
meth public static org.consulkv.client.ConsulClient$Builder builderFromEnvironment()
meth public static org.consulkv.client.ConsulClient$Builder builderFromEnvironment(java.util.Map<java.lang.String,java.lang.String>)
meth public void close()
supr java.lang.Object
hfds reads,sessions

CLSS public final static org.consulkv.client.ConsulClient$Builder
 outer org.consulkv.client.ConsulClient
meth public org.consulkv.client.ConsulClient build()
meth public org.consulkv.client.ConsulClient$Builder addresses(java.util.List<java.net.URI>)
meth public org.consulkv.client.ConsulClient$Builder basicAuth(java.lang.String,java.lang.String)
meth public org.consulkv.client.ConsulClient$Builder caCertificates(java.nio.file.Path)
meth public org.consulkv.client.ConsulClient$Builder clientCertificate(java.nio.file.Path,java.nio.file.Path)
meth public org.consulkv.client.ConsulClient$Builder datacenter(java.lang.String)
meth public org.consulkv.client.ConsulClient$Builder httpClient(java.net.http.HttpClient)
meth public org.consulkv.client.ConsulClient$Builder namespace(java.lang.String)
meth public org.consulkv.client.ConsulClient$Builder onError(java.util.function.Consumer<? super java.lang.RuntimeException>)
meth public org.consulkv.client.ConsulClient$Builder partition(java.lang.String)
meth public org.consulkv.client.ConsulClient$Builder stateDirectory(java.nio.file.Path)
meth public org.consulkv.client.ConsulClient$Builder timeout(java.time.Duration)
meth public org.consulkv.client.ConsulClient$Builder tlsServerName(java.lang.String)
meth public org.consulkv.client.ConsulClient$Builder tlsVerify(boolean)
meth public org.consulkv.client.ConsulClient$Builder token(java.lang.String)
meth public org.consulkv.client.ConsulClient$Builder tokenFile(java.nio.file.Path)
supr java.lang.Object
hfds addresses,basicAuth,environment,http,onError,scope,stateDirectory,timeout,tls,token,tokenFile,tokenFileNeedsTls,tokenNeedsTls

CLSS public final org.consulkv.client.ConsulException
innr public final static !enum Kind
meth public boolean mayHaveApplied()
meth public int status()
meth public java.lang.String errorKind()
meth public org.consulkv.client.ConsulException$Kind kind()
supr java.lang.RuntimeException
hfds CONNECTION_LIMIT,error,isWithoutEffect,kind

CLSS public final static !enum org.consulkv.client.ConsulException$Kind
 outer org.consulkv.client.ConsulException
fld public final static org.consulkv.client.ConsulException$Kind CONNECTION_LOST
fld public final static org.consulkv.client.ConsulException$Kind DENIED
fld public final static org.consulkv.client.ConsulException$Kind INTERRUPTED
fld public final static org.consulkv.client.ConsulException$Kind MALFORMED_RESPONSE
fld public final static org.consulkv.client.ConsulException$Kind NO_INSTANCE
fld public final static org.consulkv.client.ConsulException$Kind REFUSED
fld public final static org.consulkv.client.ConsulException$Kind SERVER_ERROR
fld public final static org.consulkv.client.ConsulException$Kind TIMEOUT
fld public final static org.consulkv.client.ConsulException$Kind UNREACHABLE
fld public final static org.consulkv.client.ConsulException$Kind UNSUPPORTED
meth public static org.consulkv.client.ConsulException$Kind valueOf(java.lang.String)
meth public static org.consulkv.client.ConsulException$Kind[] values()
supr java.lang.Enum<org.consulkv.client.ConsulException$Kind>

CLSS public final org.consulkv.client.EphemeralKeys
intf java.lang.AutoCloseable
meth public boolean delete(java.lang.String)
meth public boolean isAlive()
meth public boolean put(java.lang.String,byte[])
meth public boolean put(java.lang.String,java.lang.String)
meth public java.util.concurrent.CompletableFuture<org.consulkv.client.EphemeralKeys> ended()
meth public void close()
supr java.lang.Object
hfds FIRST_PAUSE,RETRIES,agents,clock,ended,kv,lease,renewals,session

CLSS public final org.consulkv.client.FencedLock
intf java.lang.AutoCloseable
meth public boolean isHeld()
meth public java.lang.String key()
meth public java.util.concurrent.CompletableFuture<org.consulkv.client.FencedLock> ended()
meth public long fence()
meth public void close()
supr java.lang.Object
hfds RETRY_DELAY,UNWATCHED,clock,contender,ended,fence,monitor

CLSS public final org.consulkv.client.Kv
meth public !varargs org.consulkv.client.TxnResult transaction(org.consulkv.client.KvOperation[])
meth public <%0 extends java.lang.Record> org.consulkv.client.ConfigBinding<{%%0}> configuration(java.lang.String,java.lang.Class<{%%0}>)
meth public <%0 extends java.lang.Record> org.consulkv.client.ConfigBinding<{%%0}> configuration(java.lang.String,java.lang.Class<{%%0}>,java.util.function.Consumer<? super {%%0}>)
meth public <%0 extends java.lang.Record> org.consulkv.client.ConfigBinding<{%%0}> configuration(org.consulkv.client.ConfigSource,java.lang.Class<{%%0}>)
meth public <%0 extends java.lang.Record> org.consulkv.client.ConfigBinding<{%%0}> configuration(org.consulkv.client.ConfigSource,java.lang.Class<{%%0}>,java.util.function.Consumer<? super {%%0}>)
meth public boolean bind(java.lang.String,org.consulkv.client.KvBinding)
meth public boolean compareAndSet(java.lang.String,long,byte[])
meth public boolean compareAndSet(java.lang.String,long,java.lang.String)
meth public boolean heartbeat(java.lang.String)
meth public boolean heartbeat(java.lang.String,org.consulkv.client.KvHealth$Status,java.lang.String)
meth public boolean renew(java.lang.String)
meth public java.lang.String update(java.lang.String,java.util.function.Function<java.util.Optional<java.lang.String>,java.lang.String>)
meth public java.util.List<java.lang.String> keys(java.lang.String)
meth public java.util.List<org.consulkv.client.KvEntry> list(java.lang.String)
meth public java.util.List<org.consulkv.client.KvHealth> listHealth(java.lang.String)
meth public java.util.Optional<java.lang.String> getText(java.lang.String)
meth public java.util.Optional<org.consulkv.client.KvEntry> get(java.lang.String)
meth public java.util.Optional<org.consulkv.client.KvHealth> health(java.lang.String)
meth public org.consulkv.client.EphemeralKeys ephemeral(java.time.Duration)
meth public org.consulkv.client.Kv withConsistency(org.consulkv.client.Consistency)
meth public org.consulkv.client.Kv withMessage(java.lang.String)
meth public org.consulkv.client.KvHistory history()
meth public org.consulkv.client.KvPage list(java.lang.String,int,java.lang.String)
meth public org.consulkv.client.KvPrefixes prefixes(java.util.List<java.lang.String>)
meth public org.consulkv.client.PassingKeys passing()
meth public org.consulkv.client.TxnResult transaction(java.util.List<org.consulkv.client.KvOperation>)
meth public org.consulkv.client.TxnResult transaction(java.util.List<org.consulkv.client.KvOperation>,java.util.List<org.consulkv.client.KvOperation>,java.util.List<org.consulkv.client.KvOperation>)
meth public org.consulkv.client.Watch stream(java.lang.String,java.util.function.Consumer<? super org.consulkv.client.KvChanges>)
meth public org.consulkv.client.Watch watch(java.lang.String,java.util.function.Consumer<? super java.util.Optional<org.consulkv.client.KvEntry>>)
meth public org.consulkv.client.Watch watchHealth(java.lang.String,java.util.function.Consumer<? super java.util.Optional<org.consulkv.client.KvHealth>>)
meth public org.consulkv.client.Watch watchPrefix(java.lang.String,java.util.function.Consumer<? super java.util.List<org.consulkv.client.KvEntry>>)
meth public void delete(java.lang.String)
meth public void deletePrefix(java.lang.String)
meth public void put(java.lang.String,byte[])
meth public void put(java.lang.String,java.lang.String)
meth public void put(java.lang.String,java.lang.String,java.time.Duration)
meth public void put(java.lang.String,java.lang.String,org.consulkv.client.KvBinding)
supr java.lang.Object
hfds message,reads,transport

CLSS public final org.consulkv.client.KvBinding
fld public final static java.lang.String VALUE = "{value}"
fld public final static org.consulkv.client.KvBinding NONE
meth public org.consulkv.client.KvBinding andCheck(java.lang.String)
meth public org.consulkv.client.KvBinding andCheck(java.lang.String,java.lang.String)
meth public org.consulkv.client.KvBinding deleteAfter(java.time.Duration)
meth public org.consulkv.client.KvBinding probeFromAgent()
meth public org.consulkv.client.KvBinding probeFromServers()
meth public org.consulkv.client.KvBinding withField(java.lang.String,java.lang.Object)
meth public static org.consulkv.client.KvBinding check(java.lang.String)
meth public static org.consulkv.client.KvBinding check(java.lang.String,java.lang.String)
meth public static org.consulkv.client.KvBinding grpc(java.lang.String,java.time.Duration)
meth public static org.consulkv.client.KvBinding http(java.lang.String,java.time.Duration)
meth public static org.consulkv.client.KvBinding http(java.net.URI,java.time.Duration)
meth public static org.consulkv.client.KvBinding tcp(java.lang.String,java.time.Duration)
meth public static org.consulkv.client.KvBinding ttl(java.time.Duration)
supr java.lang.Object
hfds FEATURE,deleteAfter,named,own,probeFrom

CLSS public final org.consulkv.client.KvChanges
cons public init(long,boolean,java.util.List<org.consulkv.client.KvEntry>,java.util.List<java.lang.String>)
meth public boolean reset()
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public java.util.List<java.lang.String> deleted()
meth public java.util.List<org.consulkv.client.KvEntry> written()
meth public long index()
supr java.lang.Record
hfds deleted,index,reset,written

CLSS public final org.consulkv.client.KvEntry
meth public boolean equals(java.lang.Object)
meth public byte[] bytes()
meth public int hashCode()
meth public java.lang.String key()
meth public java.lang.String text()
meth public java.lang.String toString()
meth public java.util.Optional<java.lang.String> session()
meth public long createIndex()
meth public long flags()
meth public long modifyIndex()
supr java.lang.Object
hfds createIndex,flags,key,modifyIndex,session,value

CLSS public final org.consulkv.client.KvHealth
cons public init(java.lang.String,org.consulkv.client.KvHealth$Status,java.util.Optional<java.time.Instant>,java.util.List<org.consulkv.client.KvHealth$Check>)
cons public init(java.lang.String,org.consulkv.client.KvHealth$Status,java.util.Optional<java.time.Instant>,java.util.List<org.consulkv.client.KvHealth$Check>,boolean)
innr public final static !enum Status
innr public final static Check
meth public boolean hasFailed()
meth public boolean starting()
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public java.lang.String key()
meth public java.util.List<org.consulkv.client.KvHealth$Check> checks()
meth public java.util.Optional<java.time.Instant> since()
meth public org.consulkv.client.KvHealth$Status status()
supr java.lang.Record
hfds checks,key,since,starting,status

CLSS public final static org.consulkv.client.KvHealth$Check
 outer org.consulkv.client.KvHealth
cons public init(java.lang.String,java.lang.String,org.consulkv.client.KvHealth$Status,java.lang.String)
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public java.lang.String id()
meth public java.lang.String node()
meth public java.lang.String output()
meth public org.consulkv.client.KvHealth$Status status()
supr java.lang.Record
hfds id,node,output,status

CLSS public final static !enum org.consulkv.client.KvHealth$Status
 outer org.consulkv.client.KvHealth
fld public final static org.consulkv.client.KvHealth$Status CRITICAL
fld public final static org.consulkv.client.KvHealth$Status PASSING
fld public final static org.consulkv.client.KvHealth$Status WARNING
meth public static org.consulkv.client.KvHealth$Status valueOf(java.lang.String)
meth public static org.consulkv.client.KvHealth$Status[] values()
supr java.lang.Enum<org.consulkv.client.KvHealth$Status>

CLSS public final org.consulkv.client.KvHistory
innr public final static Change
meth public java.util.List<org.consulkv.client.KvHistory$Change> changes(java.lang.String,int)
meth public java.util.Map<java.lang.Long,java.lang.String> authors(java.lang.String,int)
meth public java.util.Optional<org.consulkv.client.KvEntry> get(java.lang.String,java.time.Duration)
meth public java.util.Optional<org.consulkv.client.KvEntry> get(java.lang.String,long)
supr java.lang.Object
hfds reads

CLSS public final static org.consulkv.client.KvHistory$Change
 outer org.consulkv.client.KvHistory
cons public init(java.lang.String,long,java.time.Instant,java.lang.String,java.lang.String,boolean,java.util.Optional<org.consulkv.client.KvEntry>)
meth public boolean created()
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public java.lang.String accessorId()
meth public java.lang.String key()
meth public java.lang.String message()
meth public java.time.Instant time()
meth public java.util.Optional<org.consulkv.client.KvEntry> entry()
meth public long index()
supr java.lang.Record
hfds accessorId,created,entry,index,key,message,time

CLSS public final org.consulkv.client.KvOperation
meth public org.consulkv.client.KvOperation withBinding(org.consulkv.client.KvBinding)
meth public org.consulkv.client.KvOperation withFlags(long)
meth public org.consulkv.client.KvOperation withTtl(java.time.Duration)
meth public static org.consulkv.client.KvOperation bind(java.lang.String,org.consulkv.client.KvBinding)
meth public static org.consulkv.client.KvOperation checkAbsent(java.lang.String)
meth public static org.consulkv.client.KvOperation checkFence(java.lang.String,long)
meth public static org.consulkv.client.KvOperation checkHeld(org.consulkv.client.FencedLock)
meth public static org.consulkv.client.KvOperation checkIndex(java.lang.String,long)
meth public static org.consulkv.client.KvOperation delete(java.lang.String)
meth public static org.consulkv.client.KvOperation deletePrefix(java.lang.String)
meth public static org.consulkv.client.KvOperation get(java.lang.String)
meth public static org.consulkv.client.KvOperation list(java.lang.String)
meth public static org.consulkv.client.KvOperation put(java.lang.String,byte[])
meth public static org.consulkv.client.KvOperation put(java.lang.String,java.lang.String)
supr java.lang.Object
hfds dependsOnAgent,fields,key,verb

CLSS public final org.consulkv.client.KvPage
cons public init(java.util.List<org.consulkv.client.KvEntry>,java.util.Optional<java.lang.String>)
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public java.util.List<org.consulkv.client.KvEntry> entries()
meth public java.util.Optional<java.lang.String> nextCursor()
supr java.lang.Record
hfds entries,nextCursor

CLSS public final org.consulkv.client.KvPrefixes
fld public final static java.lang.String LATEST = ""
meth public java.util.List<org.consulkv.client.KvEntry> load()
meth public java.util.Optional<org.consulkv.client.KvSnapshot> saved(java.lang.String)
meth public org.consulkv.client.KvSnapshot snapshot()
meth public org.consulkv.client.Subscription follow(java.util.List<org.consulkv.client.KvEntry>,java.util.function.Consumer<? super org.consulkv.client.KvSnapshot>)
meth public org.consulkv.client.Subscription watch(java.util.List<org.consulkv.client.KvEntry>,java.util.function.Consumer<? super java.util.List<org.consulkv.client.KvEntry>>)
meth public org.consulkv.client.Subscription watch(java.util.function.Consumer<? super java.util.List<org.consulkv.client.KvEntry>>)
meth public void save(java.lang.String,org.consulkv.client.KvSnapshot)
supr java.lang.Object
hfds MAX_PROBES,prefixes,reads,targets
hcls Doubt,Follower

CLSS public final org.consulkv.client.KvSnapshot
cons public init(java.util.List<org.consulkv.client.KvEntry>,long,boolean)
meth public boolean isSaved()
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public java.util.List<org.consulkv.client.KvEntry> entries()
meth public long index()
supr java.lang.Record
hfds entries,index,isSaved

CLSS public final org.consulkv.client.LoadBalancer
innr public abstract interface static Call
innr public final static Options
intf org.consulkv.client.Watch
meth public <%0 extends java.lang.Object, %1 extends java.lang.Exception> {%%0} call(org.consulkv.client.LoadBalancer$Call<{%%0},{%%1}>) throws {%%1},java.lang.InterruptedException
meth public boolean isStale()
meth public java.util.List<org.consulkv.client.ServiceInstance> instances()
meth public java.util.Optional<org.consulkv.client.ServiceInstance> next()
meth public java.util.Optional<org.consulkv.client.ServiceInstance> next(java.time.Duration) throws java.lang.InterruptedException
meth public void close()
meth public void failed(org.consulkv.client.ServiceInstance)
meth public void succeeded(org.consulkv.client.ServiceInstance)
supr java.lang.Object
hfds candidates,emptyGracePeriod,lease,selector

CLSS public abstract interface static org.consulkv.client.LoadBalancer$Call<%0 extends java.lang.Object, %1 extends java.lang.Exception>
 outer org.consulkv.client.LoadBalancer
 anno 0 java.lang.FunctionalInterface()
meth public abstract {org.consulkv.client.LoadBalancer$Call%0} run(org.consulkv.client.ServiceInstance) throws {org.consulkv.client.LoadBalancer$Call%1},java.lang.InterruptedException

CLSS public final static org.consulkv.client.LoadBalancer$Options
 outer org.consulkv.client.LoadBalancer
cons public init(java.lang.String,int,java.time.Duration,java.time.Duration,java.time.Duration)
cons public init(java.lang.String,int,java.time.Duration,java.time.Duration,java.time.Duration,java.time.Duration,java.time.Duration,java.time.Duration)
cons public init(java.lang.String,int,java.time.Duration,java.time.Duration,java.time.Duration,java.time.Duration,java.time.Duration,java.time.Duration,int)
fld public final static org.consulkv.client.LoadBalancer$Options DEFAULT
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public int failureLimit()
meth public int maxEjectionPercent()
meth public java.lang.String zone()
meth public java.time.Duration ejectionTime()
meth public java.time.Duration emptyGracePeriod()
meth public java.time.Duration idleTimeout()
meth public java.time.Duration maxEjectionTime()
meth public java.time.Duration slowStart()
meth public java.time.Duration stallTime()
meth public org.consulkv.client.LoadBalancer$Options withEjectionTime(java.time.Duration,java.time.Duration)
meth public org.consulkv.client.LoadBalancer$Options withEmptyGracePeriod(java.time.Duration)
meth public org.consulkv.client.LoadBalancer$Options withFailureLimit(int)
meth public org.consulkv.client.LoadBalancer$Options withIdleTimeout(java.time.Duration)
meth public org.consulkv.client.LoadBalancer$Options withMaxEjectionPercent(int)
meth public org.consulkv.client.LoadBalancer$Options withSlowStart(java.time.Duration)
meth public org.consulkv.client.LoadBalancer$Options withStallTime(java.time.Duration)
meth public org.consulkv.client.LoadBalancer$Options withZone(java.lang.String)
supr java.lang.Record
hfds ejectionTime,emptyGracePeriod,failureLimit,idleTimeout,maxEjectionPercent,maxEjectionTime,slowStart,stallTime,zone
hcls Draft

CLSS public final org.consulkv.client.Locks
innr public abstract interface static LeaderListener
innr public final Semaphore
innr public final static Leader
meth public java.util.Optional<java.lang.String> holder(java.lang.String)
meth public java.util.Optional<org.consulkv.client.FencedLock> tryAcquire(java.lang.String,java.time.Duration) throws java.lang.InterruptedException
meth public org.consulkv.client.FencedLock acquire(java.lang.String) throws java.lang.InterruptedException
meth public org.consulkv.client.Locks withLockDelay(java.time.Duration)
meth public org.consulkv.client.Locks withStopTime(java.time.Duration)
meth public org.consulkv.client.Locks withTtl(java.time.Duration)
meth public org.consulkv.client.Locks withValue(java.lang.String)
meth public org.consulkv.client.Locks$Semaphore semaphore(java.lang.String,int)
meth public org.consulkv.client.Subscription elect(java.lang.String,org.consulkv.client.Locks$LeaderListener)
meth public org.consulkv.client.Watch watchLeader(java.lang.String,java.util.function.Consumer<? super java.util.Optional<org.consulkv.client.Locks$Leader>>)
supr java.lang.Object
hfds RETRIES,background,prepared,reads,settings,transport
hcls Settings

CLSS public final static org.consulkv.client.Locks$Leader
 outer org.consulkv.client.Locks
cons public init(java.lang.String,java.lang.String)
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public java.lang.String session()
meth public java.lang.String value()
supr java.lang.Record
hfds session,value

CLSS public abstract interface static org.consulkv.client.Locks$LeaderListener
 outer org.consulkv.client.Locks
meth public abstract void elected(org.consulkv.client.FencedLock)
meth public abstract void revoked()

CLSS public final org.consulkv.client.Locks$Semaphore
 outer org.consulkv.client.Locks
meth public java.util.Optional<org.consulkv.client.FencedLock> tryAcquire(java.time.Duration) throws java.lang.InterruptedException
meth public org.consulkv.client.FencedLock acquire() throws java.lang.InterruptedException
supr java.lang.Object
hfds permits,prefix

CLSS public final org.consulkv.client.OutlierDetector<%0 extends java.lang.Object>
cons public init(org.consulkv.client.LoadBalancer$Options)
meth public <%0 extends java.lang.Object> java.util.List<{%%0}> available(java.util.List<{%%0}>,java.util.function.Function<? super {%%0},? extends {org.consulkv.client.OutlierDetector%0}>)
meth public void failed({org.consulkv.client.OutlierDetector%0})
meth public void started({org.consulkv.client.OutlierDetector%0})
meth public void succeeded({org.consulkv.client.OutlierDetector%0})
supr java.lang.Object
hfds clockNanos,histories,options
hcls History

CLSS public final org.consulkv.client.PassingKeys
meth public java.util.List<org.consulkv.client.KvEntry> list(java.lang.String)
meth public java.util.Optional<org.consulkv.client.KvEntry> get(java.lang.String)
meth public org.consulkv.client.LoadBalancer balancer(java.lang.String)
meth public org.consulkv.client.LoadBalancer balancer(java.lang.String,org.consulkv.client.LoadBalancer$Options)
meth public org.consulkv.client.Watch stream(java.lang.String,java.util.function.Consumer<? super org.consulkv.client.KvChanges>)
meth public org.consulkv.client.Watch watch(java.lang.String,java.util.function.Consumer<? super java.util.Optional<org.consulkv.client.KvEntry>>)
meth public org.consulkv.client.Watch watchPrefix(java.lang.String,java.util.function.Consumer<? super java.util.List<org.consulkv.client.KvEntry>>)
supr java.lang.Object
hfds ADDRESS,MAX_PORT,reads

CLSS public abstract interface org.consulkv.client.Registration
innr public final static HttpCheck
innr public final static Options
intf org.consulkv.client.Subscription
meth public abstract boolean isRegistered()
meth public abstract void close()
meth public abstract void update()
meth public boolean isReplaced()

CLSS public final static org.consulkv.client.Registration$HttpCheck
 outer org.consulkv.client.Registration
cons public init(java.net.URI,java.time.Duration,java.time.Duration,boolean)
meth public boolean tlsSkipVerify()
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public java.net.URI url()
meth public java.time.Duration interval()
meth public java.time.Duration timeout()
meth public static org.consulkv.client.Registration$HttpCheck of(java.net.URI)
supr java.lang.Record
hfds interval,timeout,tlsSkipVerify,url

CLSS public final static org.consulkv.client.Registration$Options
 outer org.consulkv.client.Registration
cons public init(java.time.Duration,java.time.Duration,java.util.function.BooleanSupplier)
cons public init(java.time.Duration,java.time.Duration,java.util.function.BooleanSupplier,org.consulkv.client.Registration$HttpCheck)
cons public init(java.time.Duration,java.time.Duration,java.util.function.BooleanSupplier,org.consulkv.client.Registration$HttpCheck,java.util.function.Supplier<org.consulkv.client.ConfigStatus>)
fld public final static org.consulkv.client.Registration$Options DEFAULT
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public java.time.Duration drain()
meth public java.time.Duration ttl()
meth public java.util.function.BooleanSupplier health()
meth public java.util.function.Supplier<org.consulkv.client.ConfigStatus> configStatus()
meth public org.consulkv.client.Registration$HttpCheck httpCheck()
meth public org.consulkv.client.Registration$Options withConfig(org.consulkv.client.ConfigBinding<?>)
meth public org.consulkv.client.Registration$Options withConfigStatus(java.util.function.Supplier<org.consulkv.client.ConfigStatus>)
meth public org.consulkv.client.Registration$Options withDrain(java.time.Duration)
meth public org.consulkv.client.Registration$Options withHealth(java.util.function.BooleanSupplier)
meth public org.consulkv.client.Registration$Options withHttpCheck(org.consulkv.client.Registration$HttpCheck)
meth public org.consulkv.client.Registration$Options withTtl(java.time.Duration)
supr java.lang.Record
hfds configStatus,drain,health,httpCheck,ttl

CLSS public final org.consulkv.client.ServiceChanges
cons public init(long,boolean,java.util.Map<org.consulkv.client.ServiceChanges$Id,org.consulkv.client.ServiceInstance>,java.util.Set<org.consulkv.client.ServiceChanges$Id>)
innr public final static Id
meth public boolean reset()
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public java.util.Map<org.consulkv.client.ServiceChanges$Id,org.consulkv.client.ServiceInstance> written()
meth public java.util.Set<org.consulkv.client.ServiceChanges$Id> deleted()
meth public long index()
supr java.lang.Record
hfds deleted,index,reset,written

CLSS public final static org.consulkv.client.ServiceChanges$Id
 outer org.consulkv.client.ServiceChanges
cons public init(java.lang.String,java.lang.String)
intf java.lang.Comparable<org.consulkv.client.ServiceChanges$Id>
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public int compareTo(org.consulkv.client.ServiceChanges$Id)
meth public java.lang.String node()
meth public java.lang.String serviceId()
supr java.lang.Record
hfds node,serviceId

CLSS public final org.consulkv.client.ServiceIdentity
intf java.lang.AutoCloseable
meth public java.security.cert.X509Certificate certificate()
meth public javax.net.ssl.SSLContext clientContext(java.lang.String)
meth public javax.net.ssl.SSLContext serverContext()
meth public void close()
supr java.lang.Object
hfds keys,leafWatch,roots,rootsWatch,service,transport

CLSS public final org.consulkv.client.ServiceInstance
cons public init(java.lang.String,java.lang.String,java.lang.String,int,java.util.List<java.lang.String>,java.util.Map<java.lang.String,java.lang.String>,java.util.Map<java.lang.String,java.lang.Integer>,java.lang.String,java.lang.String,int)
meth public !varargs org.consulkv.client.ServiceInstance withTags(java.lang.String[])
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public int port()
meth public int weight()
meth public java.lang.String host()
meth public java.lang.String id()
meth public java.lang.String name()
meth public java.lang.String region()
meth public java.lang.String zone()
meth public java.net.URI uri(java.lang.String)
meth public java.util.List<java.lang.String> tags()
meth public java.util.Map<java.lang.String,java.lang.Integer> ports()
meth public java.util.Map<java.lang.String,java.lang.String> meta()
meth public org.consulkv.client.ServiceInstance withId(java.lang.String)
meth public org.consulkv.client.ServiceInstance withLocality(java.lang.String,java.lang.String)
meth public org.consulkv.client.ServiceInstance withMeta(java.util.Map<java.lang.String,java.lang.String>)
meth public org.consulkv.client.ServiceInstance withPorts(java.util.Map<java.lang.String,java.lang.Integer>)
meth public org.consulkv.client.ServiceInstance withWeight(int)
meth public static org.consulkv.client.ServiceInstance of(java.lang.String,java.lang.String,int)
supr java.lang.Record
hfds MAX_WEIGHT,host,id,meta,name,port,ports,region,tags,weight,zone

CLSS public final org.consulkv.client.Services
meth public !varargs java.util.List<org.consulkv.client.ServiceInstance> healthy(java.lang.String,java.lang.String[])
meth public !varargs org.consulkv.client.LoadBalancer balancer(java.lang.String,java.lang.String[])
meth public !varargs org.consulkv.client.LoadBalancer balancer(java.lang.String,org.consulkv.client.LoadBalancer$Options,java.lang.String[])
meth public !varargs org.consulkv.client.Watch stream(java.lang.String,java.util.function.Consumer<? super org.consulkv.client.ServiceChanges>,java.lang.String[])
meth public !varargs org.consulkv.client.Watch watch(java.lang.String,java.util.function.Consumer<? super java.util.List<org.consulkv.client.ServiceInstance>>,java.lang.String[])
meth public !varargs org.consulkv.client.Watch watchCandidates(java.lang.String,java.time.Duration,java.util.function.Consumer<? super java.util.List<org.consulkv.client.ServiceInstance>>,java.lang.String[])
meth public !varargs org.consulkv.client.Watch watchCandidates(java.lang.String,java.util.function.Consumer<? super java.util.List<org.consulkv.client.ServiceInstance>>,java.lang.String[])
meth public org.consulkv.client.Registration register(org.consulkv.client.ServiceInstance)
meth public org.consulkv.client.Registration register(org.consulkv.client.ServiceInstance,org.consulkv.client.Registration$Options)
meth public org.consulkv.client.Registration registerAgentless(org.consulkv.client.ServiceInstance)
meth public org.consulkv.client.Registration registerAgentless(org.consulkv.client.ServiceInstance,org.consulkv.client.Registration$Options)
meth public org.consulkv.client.Services withConsistency(org.consulkv.client.Consistency)
meth public org.consulkv.client.Services withDatacenter(java.lang.String)
meth public org.consulkv.client.Watch watchCatalog(java.lang.Runnable)
meth public org.consulkv.client.Watch watchNames(java.util.function.Consumer<? super java.util.List<java.lang.String>>)
supr java.lang.Object
hfds NAMES,datacenter,reads

CLSS public abstract interface org.consulkv.client.Subscription
intf java.lang.AutoCloseable
meth public abstract void close()

CLSS public final org.consulkv.client.TxnResult
cons public init(boolean,java.util.List<org.consulkv.client.KvEntry>,java.util.List<org.consulkv.client.TxnResult$Failure>)
innr public final static Failure
meth public boolean succeeded()
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public java.util.List<org.consulkv.client.KvEntry> entries()
meth public java.util.List<org.consulkv.client.TxnResult$Failure> failures()
supr java.lang.Record
hfds entries,failures,succeeded

CLSS public final static org.consulkv.client.TxnResult$Failure
 outer org.consulkv.client.TxnResult
cons public init(int,java.lang.String)
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public int operation()
meth public java.lang.String message()
supr java.lang.Record
hfds message,operation

CLSS public abstract interface org.consulkv.client.Watch
intf org.consulkv.client.Subscription
meth public abstract boolean isStale()

CLSS abstract interface org.consulkv.client.package-info
 anno 0 org.jspecify.annotations.NullMarked()

CLSS public abstract interface !annotation org.jspecify.annotations.NullMarked
 anno 0 java.lang.annotation.Documented()
 anno 0 java.lang.annotation.Retention(java.lang.annotation.RetentionPolicy value=RUNTIME)
 anno 0 java.lang.annotation.Target(java.lang.annotation.ElementType[] value=[MODULE, PACKAGE, TYPE, METHOD, CONSTRUCTOR])
intf java.lang.annotation.Annotation

