/** The data directory of a new standby: the proof that it is empty, and the removal of a run's own copy. */
import { remedy, t } from '#core/base'
import { shellQuote } from '#main/ssh/shell'
import type { Join } from '#console/operations/add/hook'
import { LISTENS, notShared } from '#console/operations/add/host'
import type { Target } from '#console/operations/repair/hook'
import { fieldsOf, readHost, runOnHost } from '#console/operations/repair/host'
import { removeHome } from '#console/operations/repair/shell'
import { IS_ABSENT } from '#console/operations/repair/start-role'
import { HOST_TIMEOUT_MS } from '#console/operations/repair/steps'
import { OperationError, type Condition, type Context, type Reason } from '#console/operations/verb'
import { targetOf } from '../repair/directory'

type Shell = Pick<Context<unknown>, 'shell'>

export interface Site {
  readonly directory: string
  /** Those that the server will listen on. */
  readonly ports: readonly number[]
  readonly systemId: string
  readonly major: number
}

/** `is_empty` is false if it cannot tell. */
const FUNCTIONS = `${IS_ABSENT}\n${LISTENS}
is_empty() { is_absent "$dir" || { [ -d "$dir" ] && [ -r "$dir" ] && [ -x "$dir" ] && q_first=$(entries "$dir" -print -quit) && [ -z "$q_first" ]; }; }`

/** From here on, what appears in the directory is this run's. */
export const CLAIM = `[ -e "$work/claimed" ] || { is_empty || fail "$dir is no longer empty."; unused; touch "$work/claimed"; sync -f "$work"; }`

export const portsFree = ({ ports }: Site): string =>
  ports.map((port) => `! listens ${port} || fail 'Another server listens on port ${port}.'`).join('\n')

/** Its proof, which precedes every change, is that the directory is empty or this run's. */
export function newTarget(join: Join, site: Site): Target {
  const target = targetOf(join, { ...site, isOwnPort: 'true', mayBeEmpty: true })
  const proof = `[ "$(id -u)" != 0 ] || fail "Create $dir first, empty and owned by the user that runs PostgreSQL."
${notShared(join)}
[ -e "$work/claimed" ] || is_empty || fail "$dir is not empty, or $(id -un) may not read it."`
  return { ...target, prelude: `${target.prelude}\n${FUNCTIONS}`, proof }
}

const describe = (target: Target, site: Site): string => `! is_marked || fail "A repair has left $dir incomplete."
if ! is_empty; then
  [ -d "$dir" ] && [ -r "$dir" ] && [ -x "$dir" ] || fail "$dir is no directory that $(id -un) may read, so it cannot be proved empty."
  echo "holds=$(entries "$dir" -printf '%P\\n' | sort | head -n 3 | cut -c1-60 | paste -sd,)"
  echo "systemId=$(od -An -tu8 -N8 "$dir/global/pg_control" 2>/dev/null | tr -d ' ')"; exit 0
fi
${target.proof}
if [ -e "$dir" ]; then [ -O "$dir" ] || fail "$dir does not belong to $(id -un)."
else [ -w "$(nearest "$dir")" ] || fail "$(id -un) may not create $dir."; fi
${portsFree(site)}
for program in postgres pg_basebackup; do echo "$program=$($program -V 2>/dev/null | sed -E 's/[^0-9]*([0-9]+).*/\\1/')"; done`

/** Resolves to why the directory or the programs are unfit, or null. */
async function whyUnfit(context: Shell, target: Target, site: Site): Promise<Reason | null> {
  const [{ directory, major }, { host }] = [site, target.service]
  const found = fieldsOf(await readHost(context, target, describe(target, site)))
  const { holds, systemId } = found
  if (holds !== undefined) {
    const move = `mv ${shellQuote(directory)} ${shellQuote(`${directory.replace(/\/+$/, '')}.old`)}`
    return {
      message: !systemId
        ? t`${directory} on ${host} is not empty: it holds ${holds}.`
        : systemId === site.systemId
          ? t`${directory} on ${host} already holds a copy of this cluster, which may have writes of its own.`
          : t`${directory} on ${host} holds another PostgreSQL cluster. A package creates one when it is installed, and Quorate cannot tell that from one with data.`,
      advice: t`Quorate deletes no data. If you do not need it, stop that server, run ${move}, and create the directory again, empty and with the same owner.`,
    }
  }
  const program = ['postgres', 'pg_basebackup'].find((each) => found[each] !== String(major))
  if (program === undefined) return null
  return {
    message: found[program]
      ? t`${program} on ${host} is version ${found[program]}, but the primary runs version ${major}.`
      : t`${program} was not found on ${host}.`,
    advice: t`Install PostgreSQL ${major} there. Quorate installs nothing.`,
  }
}

export const emptyCondition = <Control>(target: Target, site: Site): Condition<Control> => ({
  code: 'target-empty',
  text: t`${site.directory} on ${target.service.host} is empty, its port is free, and PostgreSQL ${site.major} is installed`,
  command: describe(target, site),
  timeoutMs: HOST_TIMEOUT_MS,
  check: (context) => whyUnfit(context, target, site),
})

export const unknownDirectory = ({ member }: Join): OperationError =>
  new OperationError({
    message: t`The data directory of ${member.name} is not known.`,
    advice: t`Specify it with ${remedy.flag('--data-dir')}.`,
  })

export const removeWork = (context: Shell, target: Target): Promise<string> =>
  runOnHost(context, target, removeHome(target))

/** Removes the copy, if this run made it, and it is unfinished or has only ever been a standby of this cluster. */
export async function discardCopy(context: Context<unknown>, target: Target, { systemId }: Site): Promise<void> {
  const script = `[ -e "$work/claimed" ] && ! is_empty || exit 0
unused
if [ ! -e "$dir/PG_VERSION" ] || [ -e "$dir/backup_label" ] || { [ -e "$dir/standby.signal" ] &&
  [ "$(od -An -tu8 -N8 "$dir/global/pg_control" | tr -d ' ')" = ${shellQuote(systemId)} ]; }
then rm -f "$dir/PG_VERSION"; entries "$dir" -exec rm -rf --one-file-system {} +
else echo kept=yes; fi`
  if (fieldsOf(await readHost(context, target, script))['kept'] === undefined) return
  context.report(t`${target.directory} on ${target.service.host} was kept, since it may hold writes of its own.`)
}
