/**
 * Finds lines that OpenSSH would probably reject. Only the installed `ssh` knows for sure: it may be newer or patched.
 */
import { t, type Text } from '#core/base'
import type { ConfigLine } from './lines'
import { matchesList } from './patterns'

/** Those of OpenSSH 10, including obsolete ones, and those that Debian, Fedora and Apple add. */
const KEYWORDS = new Set(
  `addkeystoagent addressfamily afstokenpassing applemultipath batchmode bindaddress bindinterface canonicaldomains
  canonicalizefallbacklocal canonicalizehostname canonicalizemaxdots canonicalizepermittedcnames casignaturealgorithms
  certificatefile challengeresponseauthentication channeltimeout checkhostip cipher ciphers clearallforwardings
  compression compressionlevel connectionattempts connecttimeout controlmaster controlpath controlpersist
  dsaauthentication dynamicforward enableescapecommandline enablesshkeysign escapechar exitonforwardfailure
  fallbacktorsh fingerprinthash forkafterauthentication forwardagent forwardx11 forwardx11timeout forwardx11trusted
  gatewayports globalknownhostsfile globalknownhostsfile2 gssapiauthentication gssapiclientidentity
  gssapidelegatecredentials gssapikexalgorithms gssapikeyexchange gssapirenewalforcesrekey gssapiserveridentity
  gssapitrustdns hashknownhosts host hostbasedacceptedalgorithms hostbasedauthentication hostbasedkeytypes
  hostkeyalgorithms hostkeyalias hostname identitiesonly identityagent identityfile identityfile2 ignoreunknown include
  ipqos kbdinteractiveauthentication kbdinteractivedevices keepalive kerberosauthentication kerberostgtpassing
  kexalgorithms knownhostscommand localcommand localforward loglevel logverbose macs match
  nohostauthenticationforlocalhost numberofpasswordprompts obscurekeystroketiming passwordauthentication
  permitlocalcommand permitremoteopen pkcs11provider port preferredauthentications protocol protocolkeepalives
  proxycommand proxyjump proxyusefdpass pubkeyacceptedalgorithms pubkeyacceptedkeytypes pubkeyauthentication
  refuseconnection rekeylimit remotecommand remoteforward requesttty requiredrsasize revokedhostkeys
  rhostsauthentication rhostsrsaauthentication rsaauthentication rsaminsize securitykeyprovider sendenv
  serveralivecountmax serveraliveinterval sessiontype setenv setuptimeout skeyauthentication smartcarddevice stdinnull
  streamlocalbindmask streamlocalbindunlink stricthostkeychecking syslogfacility tag tcpkeepalive tisauthentication
  tunnel tunneldevice updatehostkeys useblacklistedkeys usekeychain useprivilegedport user userknownhostsfile
  userknownhostsfile2 useroaming usersh verifyhostkeydns versionaddendum visualhostkey warnweakcrypto
  xauthlocation`.split(/\s+/),
)
const SINGLE_VALUED = ['hostname', 'port', 'user']

/** Spells out characters that look like others, such as a no-break space. */
const spelled = (word: string): string =>
  word
    .slice(0, 40)
    .replace(/[^ -~]/g, (sign) => `<U+${sign.charCodeAt(0).toString(16).toUpperCase().padStart(4, '0')}>`)

function doubtOf({ keyword, words }: ConfigLine, ignored: readonly string[]): Text | null {
  if (!KEYWORDS.has(keyword)) return matchesList(keyword, ignored) ? null : t`${spelled(keyword)} is not a keyword`
  if (SINGLE_VALUED.includes(keyword) && words.length > 1) return t`${keyword} takes one value`
  const [port = ''] = words
  const isPort = /^\d+$/.test(port) && Number(port) >= 1 && Number(port) <= 65_535
  return keyword === 'port' && !isPort ? t`${spelled(port)} is not a port` : null
}

/** Describes the first doubtful line; null if there is none. */
export function findDoubtfulLine(lines: readonly ConfigLine[]): Text | null {
  const ignored = lines
    .filter(({ keyword }) => keyword === 'ignoreunknown')
    .flatMap(({ words }) => words.join().toLowerCase().split(','))
  for (const line of lines) {
    const doubt = doubtOf(line, ignored)
    if (doubt !== null) return t`${line.file}, line ${line.number}: ${doubt}.`
  }
  return null
}
