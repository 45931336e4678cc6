/** The standard error texts of the operating system, DNS and TLS, in the log of any engine. Pure. */
import type { LogEntry } from '#contract/logs'
import { errorFieldsOf, isCandidate } from '#core/evidence'
import type { LoggedKind } from '#core/observe/causes'

/** As the C library, Go, Java, Erlang and OpenSSL word them. The first match counts. */
const TEXTS = [
  ['disk-full', /no space left on device|disk quota exceeded|enospc|edquot/],
  ['disk-error', /input\/output error|read-only file system|structure needs cleaning|eio|erofs/],
  ['connection-limit', /too many open files|e[mn]file/],
  ['port-in-use', /address (?:already )?in use|eaddrinuse/],
  ['no-memory', /cannot allocate memory|enomem/],
  ['no-permission', /permission denied(?! (?:for|to) )|eacces|java\.nio\.file\.AccessDeniedException/],
  ['missing-file', /no such file or directory|enoent|java\.nio\.file\.NoSuchFileException/],
  ['address-unavailable', /can(?:not|'t) assign requested address|eaddrnotavail/],
  ['dns-failure', /name or service not known|temporary failure in name resolution|name does not resolve|no such host/],
  ['dns-failure', /no address associated with hostname|host not found|nxdomain|java\.net\.UnknownHostException/],
  [
    'tls-failure',
    /x509: certificate|certificate[ _](?:verify failed|(?:has )?expired)|bad[ _]certificate|unknown[ _]ca/,
  ],
  [
    'tls-failure',
    /(?:sslv3|tlsv1\d?|ssl\/tls) alert|unable to get local issuer|key values mismatch|wrong version number/,
  ],
  ['tls-failure', /private key does not match|PKIX path \w+ failed|javax\.net\.ssl\.SSLHandshakeException/],
] as const satisfies readonly (readonly [LoggedKind, RegExp])[]

/** An error stands by itself, or follows punctuation. Within a sentence, the words may be a name. */
const PATTERNS = TEXTS.map(
  ([kind, { source }]) => [kind, new RegExp(String.raw`(?:^|[:,.(\]{=-] ?)(?:${source})\b`, 'i')] as const,
)
const ANY_TEXT = new RegExp(TEXTS.map(([, { source }]) => source).join('|'), 'i')

/** Healthy members log these too, so they are a cause only in a line that the incident quotes. */
export const COMMON_ERRORS: readonly LoggedKind[] = [
  'missing-file',
  'address-unavailable',
  'dns-failure',
  'tls-failure',
]

/** These kinds hold wherever the other end of a connection is. */
export const NETWORK_KINDS: readonly LoggedKind[] = ['dns-failure', 'tls-failure']
/** The error is that of a peer, of a client's own file, or of a tool that writes to the same log. */
const FOREIGN =
  /\b(?:[Rr]emote|rpc error|peer=|[Hh]eartbeat|repl(?:y|ied)\b|from (?:master|source|server)|COPY|on socket \*)|^(?:s?cp|mv|rsync|ch(?:own|mod)|g?zip|tar|ssh|sh): /
/** Engines also deny permissions to their own users. */
const FILE = /\/|file|dir|open|writ|creat|bind|errno|eacces/i
/** MySQL quotes the text of an errno, and logfmt every error. */
const QUOTED_ERROR =
  /(?:\b(?:errno|errcode|error number|error):? \d+ (?:means:? )?|\berr(?:or)?=)(["'])(.*?)(?<!\\)\1/gi

/** Clients choose what is quoted, and engines do not escape it, so a quotation runs to the last quote. */
const unquoted = (text: string): string =>
  text
    .replace(QUOTED_ERROR, ': $2')
    .replace(/".*"|(?<!\w)'.*'|[«»].*[«»]/g, '*')
    .replace(/\[[^\]]*\]/g, '[*]')

export function systemErrorOf(entry: LogEntry): LoggedKind | undefined {
  if (entry.isClientText || !isCandidate(entry)) return undefined
  const texts = [entry.message, ...errorFieldsOf(entry)]
  // Healthy servers warn that a limit or a priority is not permitted, so only an error counts as a denial.
  const worded = ['error', 'fatal'].includes(entry.severity ?? '')
    ? texts.map((text) => text.replace(/operation not permitted/i, 'permission denied'))
    : texts
  if (!worded.some((text) => ANY_TEXT.test(text))) return undefined
  const own = worded.map(unquoted)
  const [kind] = PATTERNS.find(([, pattern]) => own.some((text) => pattern.test(text))) ?? []
  if (kind === undefined || NETWORK_KINDS.includes(kind)) return kind
  const isLocal = !own.some((text) => FOREIGN.test(text))
  return isLocal && (kind !== 'no-permission' || texts.some((text) => FILE.test(text))) ? kind : undefined
}
