/** Adds and changes functions. Only someone at this machine decides what the console runs, where, and on what. */
import type { CommonErrorCode } from '#contract/define'
import { failAs } from '#contract/failure'
import { functionArguments, triggerMistake, type NewFunction } from '#contract/functions'
import { commandLine } from '#contract/receivers'
import { bySurface, fail, ok, t, type Result, type Text } from '#core/base'
import type { CallContext } from '#wire/handlers'
import type { Clusters, Collection, Controller } from '../platform/resources'
import { localMistake, remoteMistake, resolveCommand } from './command'
import { clusterIdsOf, clusterNamesOf, limitedTo, needsConsent, type Definition } from './resource'
import { scheduleMistake } from './schedule'

export interface ControllerPorts {
  readonly collection: Collection<Definition>
  readonly clusters: Clusters
  /** Prompts the user, outside any page, whether this function may run. */
  readonly mayRun?: ((line: string, host: string | undefined, purpose: 'function') => Promise<boolean>) | undefined
}

type Code = CommonErrorCode | 'needs-consent'

const PROMPT_CHARACTERS_MAX = 2_000
const USE_TERMINAL = bySurface(
  "Use `quorate function add` or `set` in a terminal on the console's machine.",
  t`Approve the function when the desktop app prompts you. On a server, functions can be defined only on the command line or in the configuration file.`,
)
const NO_CONSENT = fail('needs-consent', t`The function was not approved.`, USE_TERMINAL)

function mistakeIn(definition: Definition): Text | null {
  const { host, command, sshConfig, schedule } = definition
  return (
    triggerMistake(definition)?.[1] ??
    (host === undefined ? localMistake : remoteMistake)(command) ??
    (host === undefined && sshConfig !== undefined
      ? t`An SSH configuration can be used only when a host is specified.`
      : null) ??
    (schedule === undefined ? null : scheduleMistake(schedule))
  )
}

export function createController({ collection, clusters, mayRun }: ControllerPorts) {
  let isPrompting = false

  /** Allows one prompt at a time, so that a page cannot flood the screen, and none that is too long to read. */
  async function prompt(entry: Definition): Promise<boolean> {
    const clusterId = clusterNamesOf(entry, (id) => clusters.nameOf(id))?.join(', ') ?? null
    const line = commandLine(functionArguments({ ...entry, clusterId }))
    if (isPrompting || line.length > PROMPT_CHARACTERS_MAX) return false
    isPrompting = true
    try {
      return (await mayRun?.(line, entry.host, 'function')) === true
    } finally {
      isPrompting = false
    }
  }

  async function putWithConsent(
    entry: Definition,
    previous: Definition | undefined,
    { caller: { channel } }: CallContext,
  ): Promise<Result<Definition, Code | 'name-taken' | 'stale'>> {
    if (channel !== 'terminal' && (channel !== 'window' || mayRun === undefined)) return NO_CONSENT
    const mistake = mistakeIn(entry)
    if (mistake !== null) return fail('invalid-input', mistake, bySurface('See `quorate function add --help`.', ''))
    const whyNot = () =>
      clusterIdsOf(entry)?.some((id) => !clusters.list().some((each) => each.id === id))
        ? fail('not-found', t`There is no such cluster.`, t`The cluster may have been removed.`)
        : collection.refusal(entry, previous)
    if (channel === 'window' && whyNot() === null && !(await prompt(entry))) return NO_CONSENT
    return whyNot() ?? collection.put(entry, previous)
  }

  const controller: Pick<Required<Controller<Definition, Definition>>, 'put' | 'setEnabled'> = {
    async put({ clusters: names, ...parsed }, previous, context) {
      // Its events and its usage are stored under the exact name.
      if (previous !== undefined && previous.name !== parsed.name)
        return fail(
          'invalid-input',
          t`The function ${previous.name} cannot be renamed.`,
          t`Add a function with the new name, and remove this one.`,
        )
      const { changes, caller } = context
      if (needsConsent(changes) && caller.channel !== 'terminal' && caller.channel !== 'window')
        return fail(
          'forbidden',
          t`From here, you can only disable, enable or remove a function, or change its limits.`,
          USE_TERMINAL,
        )
      // Read again, an argument may resolve to another file, and a name to another cluster.
      const command = previous && !('command' in changes) ? previous.command : parsed.command
      const ids =
        previous && !('clusters' in changes) ? clusterIdsOf(previous) : names?.map((name) => clusters.idOf(name) ?? '')
      const entry = limitedTo({ ...parsed, command }, ids)
      const saved = needsConsent(changes)
        ? await putWithConsent(entry, previous, context)
        : collection.put(entry, previous)
      return saved.ok ? ok({ entry }) : saved
    },
    setEnabled(previous, enabled) {
      const { enabled: _before, ...entry } = previous
      return collection.put(enabled ? entry : { ...entry, enabled }, previous)
    },
  }

  /** The call `functions.add`, for which a name that is taken is invalid input. */
  async function add(requested: NewFunction, context: CallContext): Promise<Result<Definition, Code>> {
    const command = requested.host === undefined ? resolveCommand(requested.command, process.cwd()) : requested.command
    const saved = await putWithConsent({ ...requested, command }, undefined, context)
    if (saved.ok) return saved
    const { code } = saved.error
    return code === 'name-taken' || code === 'stale' || code === 'declared'
      ? fail(
          'invalid-input',
          t`A function named ${requested.name} already exists.`,
          t`Choose another name, or edit the existing function.`,
        )
      : failAs(code, saved.error)
  }

  return { ...controller, add }
}
