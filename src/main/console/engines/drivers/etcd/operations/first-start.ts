/**
 * A new member's first start needs other flags than its service has. So a private etcd, without a client port, joins
 * and fills the directory. Every later start ignores the initial flags. Pure.
 */
import { shellQuote } from '#main/ssh/shell'
import { configFileOf } from '#console/operations/member-facts'
import type { Repair } from '#console/operations/repair/hook'
import type { LaunchReader } from '#console/operations/deployment'
import type { EtcdMember } from '../protocol'
import { FACTS } from './facts'

const TLS = [
  'peer-cert-file',
  'peer-key-file',
  'peer-trusted-ca-file',
  'peer-client-cert-file',
  'peer-client-key-file',
  'peer-auto-tls',
]
const NAMES = ['name', 'data-dir', 'wal-dir', 'listen-peer-urls', 'force-new-cluster', ...TLS]
const ASSIGNMENT = `(--|ETCD_)(${NAMES.join('|').replaceAll('-', '[-_]')})([= '"]+[^-[:space:]'"\\\\][^[:space:]'"]*)?`

export type Flags = Readonly<Record<string, string>>

/** Prints the flags above from the unit with its environment files, the start command, and the configuration file. */
export function flagsScript(repair: Repair): string {
  const { unit, start } = repair.service
  const [name, file] = [unit ?? /systemctl start ([\w@.-]+)/.exec(start)?.[1], configFileOf(repair, FACTS.syntax)]
  const ofUnit = String.raw`unit=$(systemctl cat ${shellQuote(name ?? '')})
printf '%s\n' "$unit" | grep '^Environment='
for file in $(systemctl show -p EnvironmentFiles --value ${shellQuote(name ?? '')} | cut -d' ' -f1); do as_reader "$file" cat "$file"; done
printf '%s\n' "$unit" | grep -v '^Environment='`
  const ofFile = String.raw`as_reader ${shellQuote(file ?? '')} cat ${shellQuote(file ?? '')} |
  sed -E '/^peer-transport-security:/,/^[a-z]/ s/^ +([a-z-]+):/peer-\1:/; s/^([a-z-]+): */--\1=/; /=[ "\x27]*$/d'`
  return `{
${name === undefined ? '' : ofUnit}
printf '%s\\n' ${shellQuote(start)}
${file === undefined ? '' : ofFile}
} 2>/dev/null | grep -v '^[[:space:]]*#' | grep -oiE -- ${shellQuote(ASSIGNMENT)}`
}

/** A value that the service manager would expand is omitted. */
export const parseFlags = (output: string): Flags =>
  Object.fromEntries(
    Array.from(output.matchAll(/^(?:--|ETCD_)([\w-]+)(?:[= '"]+([^\s%$]+))?$/gim), ([, name = '', value = 'true']) => [
      name.toLowerCase().replaceAll('_', '-'),
      value,
    ]),
  )

/** Its options are the lines that `flagsScript` would print, since the official image has no shell. */
export const readLaunch: LaunchReader = ({ script, environment }) => {
  const text = [...[...environment].map((each) => each.join('=')), script].join('\n')
  const options = text.match(new RegExp(ASSIGNMENT.replaceAll('[:space:]', '\\s'), 'gi'))?.join('\n') ?? ''
  const dataDirectory = parseFlags(options)['data-dir']
  return { options, ...(dataDirectory?.startsWith('/') && { dataDirectory }) }
}

export const hostOf = (url: string): string => new URL(url).hostname.replace(/^\[|\]$/g, '')

function varint(hexId: string): string {
  const bytes = []
  for (let rest = BigInt(`0x${hexId}`); rest > 0n; rest >>= 7n)
    bytes.push(Number(rest & 127n) | (rest > 127n ? 128 : 0))
  return Buffer.from(bytes).toString('hex')
}

/** Each WAL file begins with the IDs of its member and its cluster. */
export const proofOf = (
  { ID, peerURLs: [url = ''] }: EtcdMember,
  { 'data-dir': named = '' }: Flags,
): string => String.raw`wal=$(ls "$dir"/member/wal/*.wal 2>/dev/null | head -n 1)
${named.startsWith('/') ? `[ "$(readlink -m ${shellQuote(named)})" = "$dir" ] || fail "Its flags name another directory than $dir."` : ''}
[ -z "$(entries "$dir" ! -name member ! -name fixtures ! -name proxy 2>/dev/null)" ] || fail "$dir holds other files than those of etcd."
if [ -n "$wal" ]; then od -An -v -tx1 -N128 "$wal" | tr -d ' \n' | grep -q 08${varint(ID)}10 || fail "$dir belongs to another member."
else has_address ${shellQuote(hostOf(url))} || fail 'This host does not have its peer address.'; fi`

/** A member that was started on an emptied directory has files, but has never applied its own attributes. */
export const HAS_DATA = `ls "$dir"/member/wal/*.wal >/dev/null 2>&1 && grep -qa clientURLs "$dir/member/snap/db" && echo hasData=yes; :`

/** Without bash, the port is not tried. */
function reaches(url: string): string {
  const [host, port] = [shellQuote(hostOf(url)), Number(new URL(url).port)]
  return `! command -v bash >/dev/null || timeout 5 bash -c 'exec 3<>"/dev/tcp/$0/$1"' ${host} ${port} 2>/dev/null ||
  fail 'It cannot connect to' ${shellQuote(`${url}.`)}`
}

/** Tries what can fail in the first start, while the member still has its place and its data. */
export const canJoinScript = (version: string, flags: Flags, leader?: EtcdMember): string =>
  [
    ...(leader?.peerURLs
      .filter((url) => url.startsWith('http'))
      .slice(0, 1)
      .map(reaches) ?? []),
    `etcd --version | grep -qF ${shellQuote(`Version: ${version.split('.', 2).join('.')}`)}'.' || fail 'No etcd of the version of the leader was found (--bin-dir).'`,
    ...TLS.flatMap((name) =>
      name.endsWith('-file') && flags[name]
        ? `[ -r ${shellQuote(flags[name])} ] || fail 'Its ${name} cannot be read.'`
        : [],
    ),
  ].join('\n')

/** With a quota below the others', it would raise NOSPACE for the whole cluster. */
export function joinScript(own: EtcdMember, members: readonly EtcdMember[], flags: Flags): string {
  const args = [
    `--name=${own.name}`,
    `--initial-cluster=${members.flatMap(({ ID, name, peerURLs }) => peerURLs.map((url) => `${name || ID}=${url}`)).join()}`,
    `--initial-advertise-peer-urls=${own.peerURLs.join()}`,
    `--advertise-client-urls=${own.clientURLs.join()}`,
    ...TLS.flatMap((name) => (flags[name] ? `--${name}=${flags[name]}` : [])),
  ]
  const listening = own.peerURLs.map((url) => {
    const [{ protocol, port }, host] = [new URL(url), hostOf(url)]
    return /^[\d.]+$|:/.test(host)
      ? shellQuote(url)
      : `${protocol}//$(getent ahostsv4 ${shellQuote(host)} | awk 'NR == 1 { print $1 }'):${port}`
  })
  return `mark; [ ! -d "$dir/fixtures" ] || cp -a "$dir/fixtures" "$new"
cd "$work"; rm -f localhost:0; : >etcd.log
env -i "$(command -v etcd)" ${args.map(shellQuote).join(' ')} \\
  --listen-peer-urls=${flags['listen-peer-urls'] ? shellQuote(flags['listen-peer-urls']) : listening.join()} --data-dir="$new" --initial-cluster-state=existing \\
  --listen-client-urls=unix://localhost:0 --enable-grpc-gateway=false --quota-backend-bytes=-1 --logger=zap >etcd.log 2>&1 &
pid=$!; trap 'kill $pid 2>/dev/null || :; wait' EXIT; idle=0; size=
until grep -q 'published local member' etcd.log; do
  before=$size; size=$(du -sk "$new" 2>/dev/null || :); [ "$size" = "$before" ] || idle=0
  kill -0 $pid 2>/dev/null && [ $((idle += 1)) -lt 600 ] || fail "It has not joined. Read $work/etcd.log, and continue the operation."
  sleep 0.5
done`
}
