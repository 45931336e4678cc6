/** Replaces a member's data. The directory itself stays, and the new files get its group, ACLs and label. */
import { joined, listedNames, t, type Translations } from '#core/base'
import type { VerbInput } from '#contract/plans'
import { formatBytes } from '#core/observe'
import { shellQuote } from '#main/ssh/shell'
import { reserveOf } from '../effects'
import type { Condition } from '../verb'
import { factsOf } from '../member-facts'
import type { RepairStep, Target } from './hook'
import { changeHost, readHost, type Survey } from './host'
import { jobStep } from './job'
import {
  copiesFromLeader,
  HOST_TIMEOUT_MS,
  hostStep,
  replacesData,
  takesSpace,
  type SaveSize,
  type Script,
} from './steps'

export { reportCopied } from './job'

const RATE_LIMITS = { min: 32 * 1_024, max: 1_024 ** 3 }

/** Bytes a second; null without a valid limit. */
export function rateOf({ maxRate = '' }: VerbInput): number | null {
  const [, count, unit = ''] = /^(\d+(?:\.\d+)?) ?([kmg]?)(?:i?b)?(?:\/s)?$/.exec(maxRate.toLowerCase()) ?? []
  const rate = Math.round(Number(count) * 1_024 ** ['', 'k', 'm', 'g'].indexOf(unit))
  return rate >= RATE_LIMITS.min && rate <= RATE_LIMITS.max ? rate : null
}

/** Fails if the directory holds more than this member's data. */
function exclusive({ cluster, member, service }: Target): string {
  const others = cluster.moment.expected.flatMap(({ id, name }) => {
    const other = id === member.id ? undefined : cluster.services[id]
    if (other?.host !== service.host) return []
    return factsOf({ cluster, member: { id, name }, service: other }).dataDir.map(({ value }) => shellQuote(value))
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
  text: t`${target.directory} contains only this member’s data`,
  command: exclusive(target),
  timeoutMs: HOST_TIMEOUT_MS,
  check: (context) => readHost(context, target, exclusive(target)).then(() => null),
})

/** Sets "$new", where a copy is made. */
export const NEW = 'if is_mount_point; then new=$dir/.quorate-new; else new=$home/new-data; fi'
/**
 * Renames only. Repeated, it must not take the new data for the old. A prelude may set `aside` to a path below "$old"
 * that the engine's backups skip, for old data that stays inside the directory.
 */
const setAside = (
  target: Target,
): string => `if is_mount_point; then old=$dir/.quorate-old-\${work##*/}; else old=$work/old-data; aside=; fi
if [ ! -e "$work/set-aside" ]; then
  unused; ${exclusive(target)}
  mkdir -p "$dir" "$old$aside"; mark
  entries "$dir" -exec mv -n -t "$old$aside" {} +
  [ -z "$(entries "$dir")" ] || fail "$dir could not be emptied."
  sync -f "$dir"; touch "$work/set-aside"; sync -f "$work"
fi
rmdir "$old$aside" "$old" 2>/dev/null || [ ! -d "$old" ] || echo "old=$old"`

export function setAsideStep<Control>(target: Target, own: Partial<Script<Control>> = {}): RepairStep<Control> {
  const [{ name }, { host }, { script = setAside(target) }] = [target.member, target.service, own]
  const step = hostStep<Control>(target, {
    id: 'set-aside',
    title: t`Move ${name}’s old data aside`,
    script,
    isPointOfNoReturn: true,
    effects: replacesData(target),
    async send(context) {
      for (const [, old = ''] of (await changeHost(context, target, script)).matchAll(/^old=(.*)$/gm))
        context.report(
          t`${name}’s old data is kept on ${host}. Once you no longer need it, delete it with: rm -r ${shellQuote(old)}`,
        )
    },
    ...own,
  })
  return { ...step, conditions: [exclusiveCondition(target)] }
}

/** The lost writes have taken space since the plan, and a file that they link to frees none. */
const makesRoom = (bytes: number): string => String.raw`rm -rf "$home/new-data" "$dir/.quorate-new"
stuck=$(find "$dir" \( -name lost+found -o -name '.quorate-*' \) -prune -o -type d ! -writable -print -quit)
[ -z "$stuck" ] || fail "$(id -un) may not empty $stuck. Nothing was deleted."
{ spare "$dir"
  find "$dir" -xdev \( -name lost+found -o -name '.quorate-*' \) -prune -o \( -type d -o -links 1 \) -printf '%k\n'
} | awk -v measured="$(cat "$work/copy-bytes" 2>/dev/null)" '{ room += NR == 1 ? $1 : $1 * 1024 }
  END { exit room < ${Math.ceil(bytes)} || room < measured + 0 }' ||
  fail 'No space for the copy, even without the old data. Nothing was deleted.'`

/** They are kept for a later run too, which may find the directory empty. */
const KEEP_ACLS = `acls=$(exec 2>/dev/null; [ -n "$(entries "$dir" -print -quit)" ] && cd "$dir" && getfacl -Rs . || :)
[ -z "$acls" ] || printf '%s\\n' "$acls" >"$home/acls"`

/** A moved file keeps its label, group and ACL. So "$new" is made in the data directory, and inherits from that. */
const MAKE_NEW = `${NEW}; rm -rf "$home/new-data" "$dir/.quorate-new"
if [ -d "$dir" ]; then
  mkdir "$dir/.quorate-new"; is_mount_point || mv "$dir/.quorate-new" "$new"
  chcon --reference="$dir" "$new" 2>/dev/null || [ "$(stat -c %C "$dir" 2>/dev/null)" = "$(stat -c %C "$new" 2>/dev/null)" ] ||
    fail "$new cannot be given the SELinux label of $dir."
else mkdir "$new"; fi`
const DROP_NEW = `${NEW}; rm -rf "$new"`

/** The owner may not be in the directory's group, and the copy need not have every file that had an ACL. */
const ADOPT_NEW = `chgrp -Rh --reference="$dir" "$new" 2>/dev/null || :
[ ! -s "$home/acls" ] || (cd "$new" && setfacl --restore="$home/acls") 2>/dev/null || :
sync -f "$new"`

type Work<Control> = Pick<Script<Control>, 'script' | 'secrets'>

/** `bytes`: what it writes meanwhile. */
type Rehearsal<Control> = Work<Control> & { readonly bytes?: number; readonly locksTables?: true }

export interface CopySize {
  /** With the log that comes with it. */
  readonly bytes: number
  /** What its logs grow by afterwards. It counts only beside the old data, whose logs had that room. */
  readonly laterBytes?: number
  /** What is saved before the copy. */
  readonly saved?: SaveSize | undefined
}

/** `script` fills the empty directory "$new". */
export interface Copy<Control> extends Work<Control>, CopySize {
  /**
   * Tries all that can fail in the copy, and keeps nothing. It runs only if the old data must be deleted first, perhaps
   * while the member runs. It has an empty "$new", and may write the copy's true size to "$work/copy-bytes".
   */
  readonly rehearsal?: Rehearsal<Control>
  /** The leader's writes can queue behind its locks. */
  readonly locksTables?: true
  /** True for a link of the survey that the engine puts back. The plan names the others. */
  keeps?(this: void, link: string): boolean
}

export interface PlannedCopy<Control> {
  /** They change nothing, so they can precede the stop. They must precede `steps`. */
  readonly rehearsal: readonly RepairStep<Control>[]
  readonly steps: readonly RepairStep<Control>[]
  /** Size, free space, and what the copy does not carry over. */
  readonly space: Translations
  readonly loss?: Translations
}

export const rehearsalStep = <Control>(
  target: Target,
  { bytes, locksTables, ...work }: Rehearsal<Control>,
): RepairStep<Control> =>
  jobStep(target, {
    ...work,
    id: 'rehearse',
    title: t`Make a trial copy for ${target.member.name}, and discard it`,
    advice: t`Nothing was deleted. Fix the cause, and make a new plan.`,
    effects: [...copiesFromLeader(target, locksTables), ...(bytes ? [takesSpace(target, bytes)] : [])],
    script: `${MAKE_NEW}\n(\n${work.script}\n)\n${DROP_NEW}`,
    cleanUp: DROP_NEW,
  })

/** True if the copy fits only without the old data. `needsEmpty`: it is made in the data directory itself. */
export function mustDelete(found: Survey, { bytes, laterBytes = 0, saved }: CopySize, needsEmpty = false): boolean {
  const { volumeBytes, freeBytes, isMountPoint } = found
  if (found.isEmpty) return false
  const room = freeBytes - (saved?.sharesVolume ? saved.bytes : 0)
  const fitsBeside = bytes + laterBytes + reserveOf(volumeBytes) <= room
  return (needsEmpty && isMountPoint) || (!fitsBeside && bytes <= room + found.bytes)
}

export const deleteStep = <Control>(target: Target, found: Survey, bytes: number): RepairStep<Control> =>
  jobStep(target, {
    id: 'delete-data',
    title: t`Delete ${target.member.name}’s data`,
    script: `unused; unchanged; ${exclusive(target)}\n${makesRoom(bytes)}\n${KEEP_ACLS}
mark; entries "$dir" -exec rm -rf --one-file-system {} +`,
    effects: [...replacesData(target), takesSpace(target, -found.bytes)],
    isPointOfNoReturn: true,
    // The copy can still be cancelled.
    isSafePoint: true,
  })

export const deletionLoss = ({ member: { name } }: Target): Translations =>
  t`${name}’s volume has no room for both the old and the new data. Its old data will be deleted after its lost writes are saved, and before the copy starts.`

export function describeSpace(found: Survey, bytes: number): Translations {
  const [size, free] = [formatBytes(bytes), formatBytes(found.freeBytes)]
  return t`The copy needs about ${size}, and the volume has ${free} free.`
}

function describeLinks(links: readonly string[]): Translations | undefined {
  const names = links.join(', ')
  if (names === '') return undefined
  return t`These symbolic links will not be recreated in the new copy, and their targets will no longer be used: ${listedNames(names)}.`
}

/** Makes the copy in "$new". `spaceBytes` is what the gate must find free. */
export const copyStep = <Control>(
  target: Target,
  spaceBytes: number,
  { bytes, script, secrets, locksTables }: Copy<Control>,
): RepairStep<Control> =>
  jobStep<Control>(target, {
    id: 'copy',
    title: t`Copy about ${formatBytes(bytes)} to ${target.member.name}`,
    ...(secrets && { secrets }),
    effects: [...copiesFromLeader(target, locksTables), takesSpace(target, spaceBytes)],
    script: `${MAKE_NEW}\nneed ${Math.ceil(bytes)} "$new"\n${KEEP_ACLS}\n(\n${script}\n)\n${ADOPT_NEW}`,
    cleanUp: DROP_NEW,
    progress: { script: `${NEW}; du -sk "$new" | cut -f1`, totalBytes: bytes },
  })

/** The old data stays in place until the copy is complete, if both fit. */
export function planCopy<Control>(target: Target, found: Survey, copy: Copy<Control>): PlannedCopy<Control> {
  const { name } = target.member
  const { bytes, laterBytes = 0, rehearsal, keeps } = copy
  const deletes = mustDelete(found, copy)
  const neededBytes = bytes + (deletes || found.isEmpty ? 0 : laterBytes)
  const fetch = copyStep(target, Math.max(0, neededBytes - found.leftBytes), copy)
  const swap = setAsideStep<Control>(target, {
    id: 'replace-data',
    title: t`Replace ${name}’s data with the copy`,
    script: `${NEW}\n[ -d "$new" ] || [ -e "$work/set-aside" ] || fail "$new is gone."\n${setAside(target)}
if [ -d "$new" ]; then unused; entries "$new" -exec mv -t "$dir" {} +; rm -rf "$new" "$home/acls"; sync -f "$dir"; fi`,
  })
  const space = describeSpace(found, neededBytes)
  return {
    rehearsal: deletes && rehearsal ? [rehearsalStep(target, rehearsal)] : [],
    steps: [...(deletes ? [deleteStep<Control>(target, found, bytes)] : []), fetch, swap],
    space: joined(space, describeLinks(found.links.filter((link) => !keeps?.(link)))),
    ...(deletes && { loss: deletionLoss(target) }),
  }
}
