/** Replaces a member's data. The directory itself stays, with its owner, mode and label. */
import type { Translations } from '../../../../contract/engines'
import type { VerbInput } from '../../../../contract/plans'
import { formatBytes } from '../../../../core/observe'
import { shellQuote } from '../../../ssh/shell'
import { joined, text, type Condition } from '../verb'
import type { RepairStep, Target } from './hook'
import { changeHost, fieldsOf, MAKE_ROOM, readHost, type Survey } from './host'
import { jobStep } from './job'
import { HOST_TIMEOUT_MS, hostStep, type Script } from './steps'

export { reportCopied } from './job'

/** For what is written during the copy. */
const HEADROOM = 1.1
const RATE_LIMITS = { min: 32 * 1_024, max: 1_024 ** 3 }

/** Bytes a second; null without a valid limit. */
export function rateOf({ maxRate = '' }: VerbInput): number | null {
  const [, count, unit = ''] = /^(\d+(?:\.\d+)?) ?([kmg]?)(?:i?b)?(?:\/s)?$/.exec(maxRate.toLowerCase()) ?? []
  const rate = Math.round(Number(count) * 1_024 ** ['', 'k', 'm', 'g'].indexOf(unit))
  return rate >= RATE_LIMITS.min && rate <= RATE_LIMITS.max ? rate : null
}

/** Fails if the directory holds more than this member's data. */
function exclusive({ cluster, member, service }: Target): string {
  const others = cluster.moment.expected.flatMap(({ id }) => {
    const other = id === member.id ? undefined : cluster.services[id]
    return other?.host === service.host && other.pgdata ? shellQuote(other.pgdata) : []
  })
  return `! mounts | grep -qF " $dir/" || fail "Another volume is mounted inside $dir."
for other in /var/lib /usr/local /home /root /tmp /etc ${others.join(' ')}; do
  case $(readlink -m "$other")/ in "$dir"/*) fail "$dir also holds $other." ;; esac
done
other=$(entries "$dir" \\( -name .ssh -o -name .profile -o -name .bashrc -o -type d ! -user "$(id -u)" \\) -print -quit || :)
[ -z "$other" ] || fail "$dir also holds $other, which is not its data."`
}

const exclusiveCondition = <Control>(target: Target): Condition<Control> => ({
  code: 'directory-exclusive',
  text: text(`${target.directory} holds only its data`, `${target.directory} 中只有它的数据`),
  command: exclusive(target),
  timeoutMs: HOST_TIMEOUT_MS,
  check: (context) => readHost(context, target, exclusive(target)).then(() => null),
})

const NEW = 'if is_mount_point; then new=$dir/.quorate-new; else new=$home/new-data; fi'
/** Renames only. Repeated, it must not take the new data for the old. */
const setAside = (
  target: Target,
): string => `if is_mount_point; then old=$dir/.quorate-old-\${work##*/}; else old=$work/old-data; fi
if [ ! -e "$work/set-aside" ]; then
  unused; ${exclusive(target)}
  mark; mkdir -p "$dir" "$old"
  entries "$dir" -exec mv -n -t "$old" {} +
  [ -z "$(entries "$dir")" ] || fail "$dir could not be emptied."
  sync -f "$dir"; touch "$work/set-aside"; sync -f "$work"
fi
rmdir "$old" 2>/dev/null || [ ! -d "$old" ] || echo "old=$old"`

export function setAsideStep<Control>(target: Target, own: Partial<Script<Control>> = {}): RepairStep<Control> {
  const [{ name }, { host }, { script = setAside(target) }] = [target.member, target.service, own]
  const step = hostStep<Control>(target, {
    id: 'set-aside',
    title: text(`Set the old data of ${name} aside`, `将 ${name} 的旧数据移到一旁`),
    script,
    isPointOfNoReturn: true,
    async send(context) {
      const { old } = fieldsOf(await changeHost(context, target, script))
      if (old !== undefined)
        context.report(
          text(
            `The old data of ${name} is kept on ${host}. Once you no longer need it: rm -r ${shellQuote(old)}`,
            `${name} 的旧数据保留在 ${host} 上。不再需要时请运行：rm -r ${shellQuote(old)}`,
          ),
        )
    },
    ...own,
  })
  return { ...step, conditions: [exclusiveCondition(target)] }
}

/** The lost writes have taken space since the plan, and a file that they link to frees none. */
const makesRoom = (bytes: number): string => String.raw`rm -rf "$home/new-data" "$dir/.quorate-new"
{ df -Pk "$dir" | awk 'END { print $4 }'
  find "$dir" -xdev \( -name lost+found -o -name '.quorate-*' \) -prune -o \( -type d -o -links 1 \) -printf '%k\n'
} | awk '{ room += $1 } END { exit room < ${Math.floor(bytes / 1_024)} }' ||
  fail 'No space for ${formatBytes(bytes)}, even without the old data. Nothing was deleted.'`

/** `script` fills the empty directory "$new" with about `bytes`. */
export type Copy<Control> = Pick<Script<Control>, 'script' | 'secrets'> & { readonly bytes: number }

export interface PlannedCopy<Control> {
  readonly steps: readonly RepairStep<Control>[]
  /** Size and free space. */
  readonly space: Translations
  readonly loss?: Translations
}

/** The old data stays in place until the copy is complete, if both fit. */
export function planCopy<Control>(
  target: Target,
  found: Survey,
  { bytes, ...copy }: Copy<Control>,
): PlannedCopy<Control> {
  const [{ name }, { directory }] = [target.member, target]
  const [size, free] = [formatBytes(bytes), formatBytes(found.freeBytes)]
  const fits = bytes <= found.freeBytes + found.bytes
  const deletes = fits && !found.isEmpty && (found.isMountPoint || bytes * HEADROOM > found.freeBytes)
  const erase = jobStep<Control>(target, {
    id: 'delete-data',
    title: text(`Delete the data of ${name}`, `删除 ${name} 的数据`),
    script: `unused; unchanged; ${exclusive(target)}\n${makesRoom(bytes)}\nmark; entries "$dir" -exec rm -rf --one-file-system {} +`,
    isPointOfNoReturn: true,
    // The copy can still be cancelled.
    isSafePoint: true,
  })
  const fetch = jobStep(target, {
    ...copy,
    id: 'copy',
    title: text(`Copy about ${size} to ${name}`, `向 ${name} 复制约 ${size}`),
    script: `${NEW}\nrm -rf "$home/new-data" "$new"; mkdir "$new"
[ "$(df -Pk "$new" | awk 'END { print $4 }')" -ge ${Math.floor(bytes / 1_024)} ] || fail 'No space for ${size}.'
(\n${copy.script}\n)\nsync -f "$new"`,
    cleanUp: `${NEW}; rm -rf "$new"`,
    progress: { script: `${NEW}; du -sk "$new" | cut -f1`, totalBytes: bytes },
  })
  const swap = setAsideStep<Control>(target, {
    id: 'replace-data',
    title: text(`Put the copy in place of the data of ${name}`, `用副本替换 ${name} 的数据`),
    script: `${NEW}\n[ -d "$new" ] || [ -e "$work/set-aside" ] || fail "$new is gone."\n${setAside(target)}
if [ -d "$new" ]; then unused; entries "$new" -exec mv -t "$dir" {} +; rm -rf "$new"; sync -f "$dir"; fi`,
  })
  const why = found.isMountPoint
    ? text(
        `${directory} is a mount point, so its volume has no place beside it.`,
        `${directory} 是挂载点，其所在卷上没有可存放旧数据的位置。`,
      )
    : text('The volume cannot hold both.', '该卷无法同时容纳两份数据。')
  const space = text(`The copy takes about ${size}, and ${free} are free.`, `副本约需 ${size}，可用空间为 ${free}。`)
  const hasSpace: Condition<Control> = {
    code: 'copy-fits',
    text: text('The copy fits on the volume', '该卷容得下副本'),
    check: () => (fits ? null : { message: space, advice: MAKE_ROOM }),
  }
  return {
    steps: [...(deletes ? [erase] : []), { ...fetch, conditions: [hasSpace] }, swap],
    space,
    ...(deletes && {
      loss: joined(
        text(
          `The old data of ${name} is deleted before the copy, once its lost writes are saved.`,
          `保存丢失的写入后，${name} 的旧数据会在复制前被删除。`,
        ),
        why,
      ),
    }),
  }
}
