package org.consulkv.login.server;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.limits.queuing.FairQueue;
import org.consulkv.limits.queuing.FairQueue.QueueLimits;
import org.consulkv.ports.Clock;
import org.consulkv.ports.RandomSource;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.error.Overload;
import org.consulkv.server.engine.permission.Denial;
import org.consulkv.server.format.filter.Filter;
import org.consulkv.server.format.filter.Selectors;
import org.consulkv.state.acl.AuthMethod;
import org.consulkv.state.acl.BindingRule;
import org.jspecify.annotations.Nullable;

/// Verifies logins and selects the binding rules that match. The types of auth methods are `jwt`,
/// `kubernetes`, `aws-iam` and `oidc`.
///
/// Threading: thread-safe.
public final class AuthMethods {
  static final String OIDC = "oidc";

  private static final String AWS_IAM = "aws-iam";
  private static final String KUBERNETES = "kubernetes";
  private static final String INVALID_SELECTOR = "invalid Binding Rule: Selector is invalid: ";

  private static final int MAX_PROVIDER_CALLS = 64;
  private static final int MAX_WAITING = 512;
  private static final Duration MAX_WAIT = Duration.ofSeconds(10);

  private final Clock clock;
  private final KeyCache keys;
  private final OidcFlow oidc;

  /// The slots of the auth methods that have logins in progress.
  private final Map<String, ProviderSlots> providers = new ConcurrentHashMap<>();

  private record ProviderSlots(FairQueue fairQueue, int logins) {}

  private interface ProviderCall<T> {
    T run() throws IOException, LoginException;
  }

  public AuthMethods(Clock clock, RandomSource randomSource) {
    this.clock = clock;
    keys = new KeyCache(clock);
    oidc = new OidcFlow(clock, randomSource, keys);
  }

  /// Checks the configuration of an auth method, as far as it is there: what must be there is
  /// checked by [AuthMethodValidator].
  ///
  /// @throws ApiException if it is malformed
  static void validate(AuthMethod method) {
    switch (method.type()) {
      case "jwt" -> JwtConfig.of(method.config());
      case OIDC -> OidcConfig.of(method.config());
      case AWS_IAM -> AwsIamReview.of(method.config());
      case KUBERNETES -> KubernetesReview.of(method.config());
      default -> {
        // refused when it is written
      }
    }
  }

  /// Checks the selector and the name of a binding rule.
  ///
  /// @throws ApiException if they are malformed, or refer to what identities do not have
  static void validate(AuthMethod method, BindingRule rule) {
    Predicate<String> variables;
    if (method.type().equals(KUBERNETES)) {
      var _ = filter(rule, Identity.ServiceAccount.SELECTORS);
      variables = Identity.ServiceAccount.VARIABLES::contains;
    } else if (method.type().equals(AWS_IAM)) {
      var _ = filter(rule, Identity.AwsEntity.SELECTORS);
      variables = AwsIamReview.of(method.config())::provides;
    } else {
      var _ = filter(rule, Identity.Claims.SELECTORS);
      var mapped = new TreeSet<>(JwtConfig.of(method.config(), List.of()).claims().values());
      variables =
          name ->
              name.startsWith(Identity.Claims.PREFIX)
                  && mapped.contains(name.substring(Identity.Claims.PREFIX.length()));
    }
    if (!new BindName(rule.bindName()).isValid(variables)) {
      throw new ApiException(
          ErrorKind.REFUSED,
          "Invalid Binding Rule: BindName refers to what the auth method does not provide: "
              + rule.bindName());
    }
    if (!new BindName(rule.bindVariable()).isValid(variables)) {
      throw new ApiException(
          ErrorKind.REFUSED,
          "Invalid Binding Rule: BindVars refers to what the auth method does not provide: "
              + rule.bindVariable());
    }
  }

  private static <T> Filter<T> filter(BindingRule rule, Selectors<T> selectors) {
    return Filter.parse(rule.selector(), selectors, INVALID_SELECTOR);
  }

  /// Checks credentials. Blocks: it may ask other systems.
  ///
  /// @param client the IP address of the caller
  /// @return the rules that are for the identity, with the names that they compute
  /// @throws ApiException if the credentials are not accepted, or cannot be checked
  public List<BindingRule> login(
      AuthMethod method, List<BindingRule> rules, String credentials, String client) {
    if (method.type().equals(OIDC)) {
      throw wrongType(method, "/v1/acl/oidc/auth-url");
    }
    try {
      if (method.type().equals(KUBERNETES)) {
        KubernetesReview review = KubernetesReview.of(method.config());
        return bind(
            rules,
            askProvider(method, client, () -> review.verify(credentials)),
            Identity.ServiceAccount.SELECTORS);
      }
      if (method.type().equals(AWS_IAM)) {
        AwsIamReview review = AwsIamReview.of(method.config());
        return bind(
            rules,
            askProvider(method, client, () -> review.verify(credentials)),
            Identity.AwsEntity.SELECTORS);
      }
      JwtConfig config = JwtConfig.of(method.config());
      Jwt jwt = Jwt.parse(credentials);
      jwt.requireValid(config, clock.now());
      keys.requireSignature(config, jwt);
      return bind(rules, jwt.identity(config), Identity.Claims.SELECTORS);
    } catch (LoginException e) {
      throw denied(e);
    } catch (IOException e) {
      throw unavailable(method, e);
    }
  }

  /// Begins a login in the browser and returns the URL to open. Blocks.
  ///
  /// @throws ApiException if the request is refused, or the provider cannot be reached
  String beginOidc(AuthMethod method, OidcRequest request) {
    if (!method.type().equals(OIDC)) {
      throw wrongType(method, "/v1/acl/login");
    }
    try {
      return oidc.begin(method, request);
    } catch (IOException e) {
      throw unavailable(method, e);
    }
  }

  /// The contents of the token for a verified login.
  ///
  /// @param bindings the matching rules, with the names that they compute
  record Accepted(String description, List<BindingRule> bindings) {}

  /// Completes a login in the browser with the parameters of the provider's redirect. Blocks.
  ///
  /// @throws ApiException if the login is refused, or the provider cannot be reached
  Accepted completeOidc(
      AuthMethod method,
      List<BindingRule> rules,
      String state,
      String code,
      String clientNonce,
      String client) {
    try {
      OidcFlow.Verified login =
          askProvider(method, client, () -> oidc.complete(method, state, code, clientNonce));
      return new Accepted(
          login.request().description(), bind(rules, login.identity(), Identity.Claims.SELECTORS));
    } catch (LoginException e) {
      throw denied(e);
    } catch (IOException e) {
      throw unavailable(method, e);
    }
  }

  /// Runs a step that sends requests for each login. It needs no token, so neither one client nor
  /// the hanging provider of one auth method may occupy the capacity of the others.
  private <T> T askProvider(AuthMethod method, String client, ProviderCall<T> step)
      throws IOException, LoginException {
    FairQueue fairQueue = providers.compute(method.name(), (_, slots) -> enter(slots)).fairQueue();
    try (var _ = fairQueue.await(CallerId.ofAddress(client))) {
      return step.run();
    } finally {
      providers.computeIfPresent(
          method.name(),
          (_, slots) ->
              slots.logins() == 1 ? null : new ProviderSlots(fairQueue, slots.logins() - 1));
    }
  }

  private static ProviderSlots enter(@Nullable ProviderSlots slots) {
    if (slots != null) {
      return new ProviderSlots(slots.fairQueue(), slots.logins() + 1);
    }
    var limits = QueueLimits.of(MAX_WAITING, MAX_WAIT, Overload.of("logins"));
    return new ProviderSlots(FairQueue.forHolding(MAX_PROVIDER_CALLS, limits), 1);
  }

  private static ApiException wrongType(AuthMethod method, String endpoint) {
    return new ApiException(
        ErrorKind.BAD_REQUEST,
        "Bad request: auth methods of the type " + method.type() + " use " + endpoint);
  }

  private static ApiException denied(LoginException cause) {
    return new ApiException(ErrorKind.FORBIDDEN, Denial.PHRASE + ": " + cause.getMessage(), cause);
  }

  private static ApiException unavailable(AuthMethod method, IOException cause) {
    return new ApiException(
        ErrorKind.REFUSED,
        "auth method \"" + method.name() + "\" cannot check logins: " + cause.getMessage(),
        cause);
  }

  /// A rule whose name needs a claim that the identity lacks does not apply: the rest of the name
  /// could be that of another role or service.
  private static <T extends Identity> List<BindingRule> bind(
      List<BindingRule> rules, T identity, Selectors<T> selectors) {
    return rules.stream()
        .filter(rule -> filter(rule, selectors).test(identity))
        .filter(rule -> new BindName(rule.bindName()).isComplete(identity::variable))
        .filter(rule -> new BindName(rule.bindVariable()).isComplete(identity::variable))
        .map(rule -> rule.interpolated(text -> new BindName(text).of(identity::variable)))
        .toList();
  }
}
