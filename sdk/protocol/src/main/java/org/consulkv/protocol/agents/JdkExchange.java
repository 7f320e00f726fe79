package org.consulkv.protocol.agents;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodySubscriber;
import java.net.http.HttpResponse.BodySubscribers;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.consulkv.net.HostPort;
import org.consulkv.protocol.http.Response;
import org.consulkv.protocol.http.TimedOut;
import org.consulkv.protocol.socket.AgentAddress;
import org.consulkv.protocol.socket.NameLookup;
import org.consulkv.protocol.socket.NotConnected;
import org.consulkv.protocol.socket.Outgoing;

/// Sends requests to one agent with `java.net.http`: on the application's own client, or on a
/// [shared connection][SharedConnections].
///
/// Threading: thread-safe.
final class JdkExchange {
  private final AgentAddress target;
  private final NameLookup lookup = new NameLookup();

  JdkExchange(AgentAddress target) {
    this.target = target;
  }

  /// After an interrupt, it throws and keeps the interrupt status.
  ///
  /// @param version HTTP/1.1 also for a client that prefers HTTP/2, unless it is a shared
  ///   connection: a timeout then closes the connection, which may be dead
  Response send(HttpClient client, HttpClient.Version version, Outgoing call) throws IOException {
    HttpRequest request = request(version, call);
    // The timeout of a request would not cover the body of its response.
    var body = new ResponseBody();
    var future = client.sendAsync(request, head -> receiver(call, head.statusCode(), body));
    call.cancellation().onCancel(() -> future.cancel(true));
    try {
      var head = future.get(TimeUnit.NANOSECONDS.convert(call.rest()), TimeUnit.NANOSECONDS);
      call.cancellation().onCancel(body::close);
      List<String> lines = new ArrayList<>();
      head.headers().map().forEach((name, all) -> all.forEach(it -> lines.add(name + ": " + it)));
      return call.isStream() && head.statusCode() == 200
          ? new Response(call.request(), body, 200, lines, body)
          : new Response(call.request(), head.statusCode(), lines, head.body());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException(e);
    } catch (TimeoutException e) {
      throw new TimedOut(call.limit(), e);
    } catch (ExecutionException | CancellationException e) {
      Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
      throw cause instanceof ConnectException || cause instanceof HttpConnectTimeoutException
          ? new NotConnected(cause)
          : cause instanceof IOException failure ? failure : new IOException(cause);
    } finally {
      if (!future.isDone()) {
        future.cancel(true);
      }
    }
  }

  /// A stream is complete with its head, and any other response with its body.
  private static BodySubscriber<byte[]> receiver(Outgoing call, int status, ResponseBody stream) {
    return call.isStream() && status == 200
        ? BodySubscribers.mapping(
            BodySubscribers.ofPublisher(),
            parts -> {
              parts.subscribe(stream);
              return new byte[0];
            })
        : BodySubscribers.ofByteArray();
  }

  HttpRequest request(HttpClient.Version version, Outgoing call) throws NotConnected {
    byte[] body = call.request().body();
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(origin(call) + call.location()))
            .version(version)
            .method(
                call.request().method(),
                body == null ? BodyPublishers.noBody() : BodyPublishers.ofByteArray(body));
    for (String line : call.headers()) {
      int colon = line.indexOf(':');
      if (!line.startsWith("Host:")) {
        request.header(line.substring(0, colon), line.substring(colon + 2));
      }
    }
    return request.build();
  }

  /// The JDK refuses hosts that [URI] does not parse, such as `consul_agent` in Docker Compose.
  /// Their requests go to the IP address.
  private String origin(Outgoing call) throws NotConnected {
    String origin = target.scheme() + "://" + target.authority();
    if (URI.create(origin).getHost() != null) {
      return origin;
    }
    try {
      long limitMillis = TimeUnit.MILLISECONDS.convert(call.rest());
      InetAddress address = lookup.resolve(target.host(), limitMillis).getFirst();
      return target.scheme() + "://" + new HostPort(address.getHostAddress(), target.port());
    } catch (IOException e) {
      throw new NotConnected(e);
    }
  }
}
