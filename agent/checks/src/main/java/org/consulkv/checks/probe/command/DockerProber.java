package org.consulkv.checks.probe.command;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpVersion;
import java.io.StringWriter;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;
import org.consulkv.checks.definition.Probe;
import org.consulkv.checks.probe.FirstResult;
import org.consulkv.checks.probe.ProbeException;
import org.consulkv.checks.probe.network.GoErrorMessages;
import org.consulkv.checks.probe.network.ProbeNetwork;
import org.consulkv.checks.result.CheckResult;
import org.consulkv.checks.result.OutputBuffer;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;

/// Runs a command in a container with the API of the Docker daemon: creates an exec instance,
/// starts it, reads its output, and inspects its exit code.
///
/// @see "Docker Engine API: exec"
public final class DockerProber implements CommandProber {
  private static final JsonFactory JSON = new JsonFactory();
  private static final int RESPONSE_BYTES = 64 * 1024;

  private final ProbeNetwork network;
  private final DockerHost daemon;
  private final Probe probe;
  private final int outputLimit;

  public DockerProber(ProbeNetwork network, DockerHost daemon, Probe probe, int outputLimit) {
    this.network = network;
    this.daemon = daemon;
    this.probe = probe;
    this.outputLimit = outputLimit;
  }

  @Override
  public Running start(Consumer<CheckResult> done) {
    Exec exec = new Exec(new FirstResult(done));
    exec.create();
    return exec;
  }

  /// The three requests of one probe.
  ///
  /// Threading: `call` is guarded by this object's lock; the requests are sequential.
  private final class Exec implements Running {
    private final FirstResult done;
    private boolean cancelled;
    private Running call = Running.NONE;

    Exec(FirstResult done) {
      this.done = done;
    }

    void create() {
      OutputBuffer answer = new OutputBuffer(RESPONSE_BYTES);
      String container = URLEncoder.encode(probe.dockerContainerId(), StandardCharsets.UTF_8);
      String path = "/containers/" + container.replace("+", "%20") + "/exec";
      call(
          "POST",
          path,
          definition(),
          answer::write,
          response -> {
            if (isSuccess(response)) {
              run(field(answer.text(), "Id"));
            } else {
              fail("create", response, answer);
            }
          });
    }

    private void run(String id) {
      DockerStreamDecoder output = new DockerStreamDecoder(new OutputBuffer(outputLimit));
      String path = "/exec/" + id + "/start";
      call(
          "POST",
          path,
          "{\"Detach\":false,\"Tty\":false}",
          output::write,
          response -> {
            if (isSuccess(response)) {
              inspect(id, output.output().textWithCount());
            } else {
              fail("start", response, output.output());
            }
          });
    }

    private void inspect(String id, String output) {
      OutputBuffer answer = new OutputBuffer(RESPONSE_BYTES);
      call(
          "GET",
          "/exec/" + id + "/json",
          "",
          answer::write,
          response -> {
            if (!isSuccess(response)) {
              fail("inspect", response, answer);
              return;
            }
            if (field(answer.text(), "Running").equals("true")) {
              done.accept(CheckResult.critical("The command is still running: " + output));
              return;
            }
            String exitCode = field(answer.text(), "ExitCode");
            done.accept(ScriptProber.evaluate(Long.parseLong(exitCode), output));
          });
    }

    private void fail(String step, HttpResponse response, OutputBuffer answer) {
      done.accept(
          CheckResult.critical(
              "exec "
                  + step
                  + " failed for container "
                  + probe.dockerContainerId()
                  + " with status "
                  + response.status().code()
                  + ": "
                  + answer.text().strip()));
    }

    private void call(
        String method,
        String path,
        String body,
        Consumer<ByteBuf> onBody,
        Consumer<HttpResponse> onResponse) {
      DockerRequest.Listener listener =
          new DockerRequest.Listener() {
            @Override
            public void body(ByteBuf part) {
              onBody.accept(part);
            }

            @Override
            public void completed(HttpResponse response) {
              try {
                onResponse.accept(response);
              } catch (IllegalArgumentException e) {
                failed(new ProbeException("unexpected answer: " + e.getMessage(), e));
              }
            }

            @Override
            public void failed(Throwable cause) {
              done.accept(CheckResult.critical("Docker's daemon: " + GoErrorMessages.text(cause)));
            }
          };
      DockerRequest request = new DockerRequest(() -> request(method, path, body), listener);
      Running connection = daemon.connect(network, request, request.onConnectFailure());
      synchronized (this) {
        call = connection;
        if (!cancelled) {
          return;
        }
      }
      connection.cancel();
    }

    @Override
    public void cancel() {
      Running current;
      synchronized (this) {
        cancelled = true;
        current = call;
      }
      current.cancel();
    }
  }

  private static boolean isSuccess(HttpResponse response) {
    return response.status().code() / 100 == 2;
  }

  private FullHttpRequest request(String method, String path, String body) {
    ByteBuf content = Unpooled.copiedBuffer(body, StandardCharsets.UTF_8);
    FullHttpRequest request =
        new DefaultFullHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.valueOf(method), path, content);
    request.headers().set("Host", daemon.authority());
    request.headers().set("Connection", "close");
    request.headers().set("Content-Type", "application/json");
    request.headers().set("Content-Length", content.readableBytes());
    return request;
  }

  private String definition() {
    StringWriter text = new StringWriter();
    try (JsonGenerator json = JSON.createGenerator(ObjectWriteContext.empty(), text)) {
      json.writeStartObject();
      json.writeBooleanProperty("AttachStdin", false);
      json.writeBooleanProperty("AttachStdout", true);
      json.writeBooleanProperty("AttachStderr", true);
      json.writeBooleanProperty("Tty", false);
      json.writeArrayPropertyStart("Cmd");
      for (String arg : probe.args()) {
        json.writeString(arg);
      }
      json.writeEndArray();
      json.writeEndObject();
    }
    return text.toString();
  }

  /// Returns the value of a field of the outermost object, as text.
  private static String field(String json, String name) {
    try (JsonParser parser = JSON.createParser(ObjectReadContext.empty(), json)) {
      if (parser.nextToken() == JsonToken.START_OBJECT) {
        while (parser.nextToken() == JsonToken.PROPERTY_NAME) {
          boolean matches = parser.currentName().equals(name);
          parser.nextToken();
          if (matches) {
            return parser.getValueAsString("");
          }
          parser.skipChildren();
        }
      }
    } catch (JacksonException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
    throw new IllegalArgumentException("missing field " + name);
  }
}
