/** The proof that a server holds nothing that REPLICAOF would erase, in its memory or its files. */
import { t, type Translations } from '#core/base'
import type { Target } from '#console/operations/repair/hook'
import { readHost } from '#console/operations/repair/host'
import { proven } from '#console/operations/repair/shell'
import type { Context, Reason } from '#console/operations/verb'
import { numericField, type Fields } from '../../fields'
import { isLoading, isPrimary, keyCounts, modeOf } from '../../info'

/** A snapshot without data is far smaller. */
const HEAD_BYTES = 1_024
const RDB = { header: 9, aux: 0xfa, end: 0xff, checksum: 8, integer: 0xc0, shortMax: 0x3f }

const LIST_FILES = `[ -r "$dir" ] && [ -x "$dir" ] && { [ ! -e "$dir/$appenddirname" ] || { [ -r "$dir/$appenddirname" ] && [ -x "$dir/$appenddirname" ]; }; } ||
  fail "$(id -un) may not read $dir, so it cannot be proved empty."
files | while read -r file; do
  case $file in *.manifest) continue ;; esac
  head=$(od -An -vtx1 -N${HEAD_BYTES} "$dir/$file") || exit
  echo "file=$(printf %s "$head" | tr -d ' \\n') $file"
done`

/** True for an empty file, and for a snapshot with nothing but its header fields. */
export function holdsNothing(bytes: Buffer): boolean {
  if (bytes.length === 0) return true
  if (bytes.length >= HEAD_BYTES || !/^(REDIS|VALKEY)/.test(bytes.toString('latin1'))) return false
  const afterString = (at: number): number => {
    const first = bytes[at] ?? NaN
    if (first <= RDB.shortMax) return at + 1 + first
    return first >= RDB.integer && first <= RDB.integer + 2 ? at + 1 + 2 ** (first - RDB.integer) : NaN
  }
  let at = RDB.header
  while (bytes[at] === RDB.aux) at = afterString(afterString(at + 1))
  return bytes[at] === RDB.end && bytes.length === at + 1 + RDB.checksum
}

/** `isLogLoaded`: the server runs from its append-only file, so its memory shows what that holds. */
export async function whyFilesUnfit(
  context: Pick<Context<unknown>, 'shell'>,
  target: Target,
  isLogLoaded: boolean,
): Promise<Reason | null> {
  const script = `${proven(target)}\n${isLogLoaded ? 'appendfilename=.; appenddirname=.quorate-none\n' : ''}${LIST_FILES}`
  const files = [...(await readHost(context, target, script)).matchAll(/^file=([\da-f]*) (.*)$/gm)]
  const file = files.find(([, head = '']) => !holdsNothing(Buffer.from(head, 'hex')))?.[2]
  if (file === undefined) return null
  return {
    message: t`${target.directory}/${file} on ${target.service.host} may hold data, which the first copy would overwrite.`,
    advice: t`Quorate deletes no data. If you do not need it, move that file away, and plan again.`,
  }
}

function contentOf(info: Fields): Translations | null {
  const { all } = keyCounts(info)
  if (modeOf(info) !== 'standalone') return t`It is a sentinel, or a node of a Redis Cluster.`
  if (!isPrimary(info))
    return t`It is a replica of ${String(info.get('master_host'))}:${String(info.get('master_port'))}.`
  if (isLoading(info)) return t`It is still loading its files.`
  if (all > 0n) return t`Keys in its databases: ${all}.`
  if (numericField(info, 'number_of_libraries', 0) > 0) return t`It has libraries of functions.`
  if (info.get('connected_slaves') !== '0') return t`It has replicas of its own.`
  if (numericField(info, 'pubsub_channels', 0) > 0)
    return t`Clients subscribe to it, as the sentinels of another cluster do.`
  return null
}

export function whyNotEmpty(name: string, info: Fields): Reason | null {
  const content = contentOf(info)
  return (
    content && {
      message: t`${name} is not an empty, unused server. ${content}`,
      advice: t`REPLICAOF would erase what it holds, and Quorate deletes no data. Check the address, or empty the server yourself.`,
    }
  )
}
