/** Words for the codes in Node's errors, which texts quote. */
import { t, type Language, type Translations } from '#core/base'

const MEANINGS: Readonly<Record<string, Translations>> = {
  ECONNRESET: t`connection reset`,
  ECONNREFUSED: t`connection refused`,
  ECONNABORTED: t`connection aborted`,
  EPIPE: t`connection closed`,
  ETIMEDOUT: t`timed out`,
  EHOSTUNREACH: t`host unreachable`,
  ENETUNREACH: t`network unreachable`,
  ENOTFOUND: t`unknown host`,
  EAI_AGAIN: t`name lookup failed`,
  EADDRINUSE: t`address already in use`,
  EADDRNOTAVAIL: t`address not available`,
  EACCES: t`permission denied`,
  EPERM: t`operation not permitted`,
  ENOENT: t`no such file or directory`,
  ENOSPC: t`no space left on device`,
  EROFS: t`read-only file system`,
  EMFILE: t`too many open files`,
  EHOSTDOWN: t`host is down`,
  ENETDOWN: t`network is down`,
  EPROTO: t`protocol error`,
  EISDIR: t`illegal operation on a directory`,
  ENOTDIR: t`not a directory`,
  EEXIST: t`file already exists`,
  EBUSY: t`resource busy or locked`,
  EDQUOT: t`disk quota exceeded`,
  ENOMEM: t`not enough memory`,
  CERT_HAS_EXPIRED: t`certificate has expired`,
  DEPTH_ZERO_SELF_SIGNED_CERT: t`self-signed certificate`,
  SELF_SIGNED_CERT_IN_CHAIN: t`unknown authority`,
  UNABLE_TO_VERIFY_LEAF_SIGNATURE: t`unknown authority`,
  ERR_TLS_CERT_ALTNAME_INVALID: t`issued for another name`,
  EIO: t`i/o error`,
}

/** Node puts the system call before the code, and may put the code's meaning after it. */
const ERRNOS = Object.entries(MEANINGS).map(([code, meaning]) => ({
  pattern: new RegExp(
    String.raw`\b(?:(?:read|write|connect|listen|bind|getaddrinfo) )?${code}\b(?:: ${meaning.en})?`,
    'g',
  ),
  meaning,
}))

export function withErrnoWords(text: string, language: Language): string {
  if (!/[A-Z]{3}/.test(text)) return text
  return ERRNOS.reduce((worded, { pattern, meaning }) => worded.replace(pattern, () => meaning[language]), text)
}
