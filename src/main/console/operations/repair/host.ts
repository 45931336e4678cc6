/** Reads and changes a member's files on its host. `shell.ts` has what the scripts can use. */
import * as v from 'valibot'
import { isOnVolume } from '#contract/deployment'
import { missingPermission } from '#main/ssh/shell'
import { commandFailure } from '../command-failure'
import { disagreementIn, factsOf } from '../member-facts'
import { observationOf } from '../restart/readiness'
import { asTranslations, joined, remedy, t } from '#core/base'
import { OperationError, type Context, type Reason } from '../verb'
import { LACKS_GNU, NEEDS_UTIL_LINUX } from './busybox'
import type { Repair, Target } from './hook'
import { asOwner, locked, login, makeHome, proven, READER_MARK } from './shell'

type Shell = Pick<Context<unknown>, 'shell'>

export const PLAN_AGAIN = t`Fix the cause, check the member’s host and directory ${remedy.using('cluster service')}, and make a new plan.`

const TRY_AGAIN = t`Then continue the operation, or make a new plan.`

const ADD_GNU_TOOLS = t`Build an image from this one with coreutils, findutils, grep, sed and util-linux (on Alpine, with \`RUN apk add\`). Recreate the container from it without starting it, and plan again.`

export const isDiskFull = (output: string): boolean => /No space|quota exceeded|disk (is )?full/i.test(output)
export const MAKE_ROOM = t`Enlarge the volume, or free space on it.`

export function hostFailure(
  { member: { name }, service }: Repair,
  exitCode: number,
  output: string,
  advice = PLAN_AGAIN,
): OperationError {
  const [{ host }, grant] = [service, missingPermission(output)]
  if (grant !== null)
    return new OperationError({
      message: t`On ${host}, the SSH user is not allowed to access ${name}’s files.`,
      advice: asTranslations(grant),
    })
  const disagreement = disagreementIn(output, name)
  if (disagreement !== null) return disagreement
  const reason = /^quorate: (.{1,600})/m.exec(output)?.[1]
  const message =
    reason === undefined
      ? commandFailure({ name, service }, { exitCode, output }).message
      : t`${name} on ${host}: ${reason}`
  if (reason === LACKS_GNU) return new OperationError({ message, advice: joined(ADD_GNU_TOOLS, MANUAL_STEPS) })
  if (service.deployment && advice === PLAN_AGAIN && !isDiskFull(output))
    return new OperationError({ message, advice: t`Fix the cause, and make a new plan.` })
  return new OperationError({
    message,
    advice: isDiskFull(output) ? joined(MAKE_ROOM, advice === PLAN_AGAIN ? TRY_AGAIN : advice) : advice,
  })
}

/** Runs lines as the SSH user, and returns their standard output. */
export async function runOnHost(context: Shell, target: Target, lines: string): Promise<string> {
  const script = `${login(target)}\n{ errors=$(exec 2>&1 >&3 3>&-\n${lines}\n); } 3>&1 || { code=$?; printf '\\n%s\\n' "$errors"; exit $code; }`
  const { exitCode, output } = await context.shell(target.member.id, script)
  if (exitCode !== 0) throw hostFailure(target, exitCode, output)
  return output
}

/** Returns the last 16 KiB of standard output. It proves nothing. */
export const readHost = (context: Shell, target: Target, script: string): Promise<string> =>
  runOnHost(context, target, asOwner(target, `export ${READER_MARK}\n${script}`))

/** Takes the lock, checks the proof, and runs the script with `set -e`. */
export const changeHost = (context: Shell, target: Target, script: string): Promise<string> =>
  runOnHost(context, target, `${makeHome(target)}\n${asOwner(target, locked(target, script))}`)

/** Parses lines of `key=value`. */
export const fieldsOf = (output: string): Record<string, string> =>
  Object.fromEntries(Array.from(output.matchAll(/^(\w+)=(.*)$/gm), ([, key = '', value = '']) => [key, value]))

/** True for a member in a container whose volumes are out of reach. */
export const isContained = ({ service, cluster, member }: Repair): boolean =>
  service.deployment === undefined &&
  (service.container !== undefined ||
    /(^|[\s/])(docker|docker-compose|podman|nerdctl|kubectl)\s/.test(service.start) ||
    observationOf(cluster.moment, member.id)?.source.path === 'port-forward')

export const MANUAL_STEPS = t`To repair the member by hand: stop it, copy its volume to keep the lost writes, replace its data with a new copy of the leader’s, and start it as a replica. If an operator manages it, use that operator’s command.`

export const ATTACH_PROJECT = t`For members in Docker, attach the cluster as compose://PROJECT or container://NAME, so that Quorate can use their names and volumes.`

/** A temporary container shares only the member's volumes. */
export function whyOutsideVolume({ deployment }: Repair['service'], directory: string): Reason | null {
  if (deployment === undefined || isOnVolume(deployment, directory)) return null
  const { name } = deployment
  return {
    message: t`${directory} on ${name} is outside any volume, so Quorate cannot reach it while the container is stopped.`,
    advice: t`Copy the data out with \`docker cp\`, and mount the copy as a volume: \`${name}-data:${directory}\`. Recreating the container erases the original.`,
  }
}

export const noContainer = (name: string): Reason => ({
  message: t`${name} has no container.`,
  advice: t`Create the container with \`docker compose up --no-start SERVICE\`, and plan again.`,
})

export function assertNotContained(repair: Repair): void {
  const { name } = repair.member
  const { daemon, deployment } = repair.service
  if (daemon !== undefined && deployment === undefined) throw new OperationError(noContainer(name))
  if (isContained(repair))
    throw new OperationError({
      message: t`${name} runs in a container, whose files Quorate does not touch.`,
      advice: joined(ATTACH_PROJECT, MANUAL_STEPS),
    })
}

/** `configured` is the directory that the driver has found on the host. */
export function directoryOf(repair: Repair, configured?: string): string {
  assertNotContained(repair)
  const { name } = repair.member
  const directory = factsOf(repair, { configured }).dataDir[0]?.value
  if (directory && /^\/\P{Cc}+$/u.test(directory)) {
    const unreachable = whyOutsideVolume(repair.service, directory)
    if (unreachable) throw new OperationError(unreachable)
    return directory
  }
  throw new OperationError({
    message: t`The data directory of ${name} is not known.`,
    advice: t`Specify the data directory’s absolute path${remedy.by('cluster service', '… --data-dir PATH')}`,
  })
}

const IS_IDLE = '[ ! -d "$home" ] || flock -sw 2 "$home" true || fail "Another repair still works on $dir."'
const SURVEY = String.raw`ask() { q_key=$1; shift; if "$@"; then echo "$q_key=yes"; else echo "$q_key=no"; fi; }
[ ! -e "$dir" ] || [ -r "$dir" ] || fail "$(id -un) may not read $dir."
ask isInUse [ -n "$(users)" ]
ask isEmpty [ -z "$(entries "$dir" -print -quit)" ]
ask isMountPoint is_mount_point
ask hasMounts [ -n "$(mounts | grep -F " $dir/")" ]
ask isIncomplete is_marked
echo "bytes=0$(du -sk --exclude='.quorate-*' "$dir" | cut -f1)"
left=$(du -skc "$home/new-data" "$dir/.quorate-new" | tail -n 1 | cut -f1); echo "leftBytes=$left"
df -Pk "$(nearest "$dir")" | awk -v left="$left" 'END { printf "freeBytes=%.0f\nvolumeBytes=%.0f\n", $4 + left, $2 }'
echo "links=$(find "$dir" -maxdepth 2 -name '.quorate-*' -prune -o -type l -printf '%P\n' | sort | head -n 40 | paste -s)"
echo "saved=$saved"`
const flag = v.pipe(
  v.picklist(['yes', 'no']),
  v.transform((word) => word === 'yes'),
)
const kibibytes = v.pipe(
  v.string(),
  v.digits(),
  v.transform((count) => Number(count) * 1_024),
)
/** Names that a script has joined by `paste -s`. */
export const namesOf = (line = ''): string[] => line.split('\t').filter(Boolean)
const surveySchema = v.object({
  isInUse: flag,
  isEmpty: flag,
  isMountPoint: flag,
  /** Another volume is mounted inside it. */
  hasMounts: flag,
  /** An earlier repair has begun to replace the data, so only a new copy helps. */
  isIncomplete: flag,
  bytes: kibibytes,
  /** With the space of a copy that an earlier run has left. */
  freeBytes: kibibytes,
  /** Where this repair saves lost writes. */
  saved: v.string(),
  volumeBytes: kibibytes,
  /** Of a copy that an earlier run has left. */
  leftBytes: kibibytes,
  /** The symbolic links of its two upper levels, as relative paths. */
  links: v.pipe(
    v.string(),
    v.transform((line) => namesOf(line)),
  ),
})
export type Survey = v.InferOutput<typeof surveySchema>

const toolsForSurvey = ({ service }: Target): string[] => (service.deployment ? [NEEDS_UTIL_LINUX] : [])

/** Throws unless the directory is the member's, and a repair has its tools. Unlike a survey, it reads little. */
export async function assertProven(context: Shell, target: Target): Promise<void> {
  await readHost(context, target, [...toolsForSurvey(target), proven(target)].join('\n'))
}

/** Proves the directory, and describes it. */
export async function survey(context: Shell, target: Target): Promise<Survey> {
  assertNotContained(target)
  const lines = [...toolsForSurvey(target), IS_IDLE, proven(target), SURVEY]
  return v.parse(surveySchema, fieldsOf(await readHost(context, target, lines.join('\n'))))
}
