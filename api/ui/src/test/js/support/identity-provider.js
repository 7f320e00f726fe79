import { generateKeyPairSync, sign } from "node:crypto";
import { createServer } from "node:http";
import { listen } from "./agent.js";

/** An OpenID provider that logs everybody in without asking. OidcLoginTest checks the details of the protocol. */
export async function startIdentityProvider() {
  const { publicKey, privateKey } = generateKeyPairSync("rsa", { modulusLength: 2048 });
  const server = createServer();
  const issuer = `http://127.0.0.1:${await listen(server)}`;
  let login;

  function idToken() {
    const iat = Math.floor(Date.now() / 1000);
    const claims = { iss: issuer, aud: login.client_id, sub: "alice", nonce: login.nonce, iat, exp: iat + 600 };
    const signed = [{ alg: "RS256" }, claims]
      .map((part) => Buffer.from(JSON.stringify(part)).toString("base64url"))
      .join(".");
    return `${signed}.${sign("sha256", Buffer.from(signed), privateKey).toString("base64url")}`;
  }

  const documents = {
    "/.well-known/openid-configuration": () => ({
      issuer,
      jwks_uri: `${issuer}/keys`,
      authorization_endpoint: `${issuer}/authorize`,
      token_endpoint: `${issuer}/token`,
    }),
    "/keys": () => ({ keys: [publicKey.export({ format: "jwk" })] }),
    "/token": () => ({ access_token: "unused", id_token: idToken() }),
  };
  server.on("request", (request, response) => {
    const { pathname, searchParams } = new URL(request.url, issuer);
    if (pathname === "/authorize") {
      login = Object.fromEntries(searchParams);
      response
        .writeHead(302, { Location: `${login.redirect_uri}?code=1&state=${encodeURIComponent(login.state)}` })
        .end();
    } else {
      response.setHeader("Content-Type", "application/json").end(JSON.stringify(documents[pathname]?.()));
    }
  });
  return { issuer, stop: () => server.close().closeAllConnections() };
}
