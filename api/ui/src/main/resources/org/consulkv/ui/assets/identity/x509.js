// Reads the few fields of a certificate that the API does not return (RFC 5280, section 4.1).

const UTC_TIME = 0x17;
const VERSION = 0xa0;

/**
 * Splits DER into its elements.
 * @param {string} bytes one in each character
 */
function elements(bytes) {
  const found = [];
  for (let at = 0; at < bytes.length;) {
    const tag = bytes.charCodeAt(at++);
    let length = bytes.charCodeAt(at++);
    if (length > 0x7f) {
      const end = at + (length & 0x7f);
      for (length = 0; at < end; at++) length = length * 256 + bytes.charCodeAt(at);
    }
    found.push({ tag, content: bytes.slice(at, at + length) });
    at += length;
  }
  return found;
}

/** @param {{ tag: number, content: string }} element */
function millisOf({ tag, content }) {
  const century = tag !== UTC_TIME ? "" : content < "50" ? "20" : "19";
  return Date.parse((century + content).replace(/^(.{4})(..)(..)(..)(..)(..)Z$/, "$1-$2-$3T$4:$5:$6Z"));
}

/** @param {string} pem one certificate, which the server has validated */
export function parseCertificate(pem) {
  const [certificate] = elements(atob(pem.split("-----")[2]));
  const fields = elements(elements(certificate.content)[0].content).filter(({ tag }) => tag !== VERSION);
  const [, , , validity, , publicKey] = fields;
  const [notBefore, notAfter] = elements(validity.content).map(millisOf);
  return { notBefore, notAfter, publicKey: publicKey.content };
}
