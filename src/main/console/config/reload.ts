/**
 * Keeps the configuration file in force. An invalid one changes nothing, and is a fault until a valid one is loaded.
 */
import { statSync } from 'node:fs'
import path from 'node:path'
import { english, textOf } from '#core/base'
import { createTopic } from '#wire/topic'
import type { Config, Mistake, Unavailable } from '#main/config'
import { declaredOutboxes } from '../alerting/health/receivers/settings'
import { renameNotes } from '../clusters/named-limits'
import type { Modules } from '../modules'
import { runInBackground } from '../platform/background'
import { describeChanges, inventoryOf, type Inventory } from './changes'
import { prepareClusters } from './clusters'

const NOTICE = 'config-invalid'
const MISTAKES_LOGGED_MAX = 20
const UNAVAILABLE_NOTICES_MAX = 10
const RETRY_MS = 3_000

/** Changes when one of the unavailable files appears, is written, or gets another owner or mode. */
const versionOfFiles = ({ file, unavailable = [] }: Config): string =>
  unavailable
    .map(({ reference }) => {
      try {
        return statSync(path.resolve(path.dirname(file), reference)).ctimeMs
      } catch {
        return ''
      }
    })
    .join('')

export class Reloader {
  /** Each configuration that has come into force. */
  readonly applied = createTopic<Config>()
  readonly #modules: Modules
  readonly #configure: (config: Config) => void
  #current: { readonly config: Config; readonly inventory: Inventory } | undefined
  /** What runs is the rest of a cut-off file. That notice stops the heartbeat, so no other may replace it. */
  #isIncomplete = false
  #noticeIds: readonly string[] = []
  #retry: NodeJS.Timeout | undefined
  #last: Promise<unknown> = Promise.resolve()

  /** `configure` hands each module its sections. */
  constructor(modules: Modules, configure: (config: Config) => void) {
    this.#modules = modules
    this.#configure = configure
  }

  /** Follows any reload in progress. Yields null if the file is invalid. */
  readonly reload = (): Promise<Config | null> => this.#inTurn(() => this.#reload())

  /** A file that was cut off is often still valid. Returns the list that it has lost, also since the last run. */
  #lostSection({ written }: Config): string | undefined {
    const { clusters, platform } = this.#modules
    const outboxes = platform.resources.of(declaredOutboxes).all()
    const isDeclared = {
      clusters: clusters.registry.known().declared.some(({ record }) => record !== undefined),
      receivers: outboxes.some(({ kind }) => kind !== 'heartbeat'),
    }
    if (Object.keys(written).length === 0 && this.#current?.inventory.size) return 'clusters'
    return (['clusters', 'receivers'] as const).find((section) => isDeclared[section] && !(section in written))
  }

  /** At the start there is no previous configuration to keep, so what is left of a cut-off file runs. */
  async start(config: Config): Promise<void> {
    const section = this.#current ? undefined : this.#lostSection(config)
    this.#isIncomplete ||= section !== undefined
    if (section !== undefined)
      this.#modules.platform.notices.raise(
        NOTICE,
        'critical',
        'notice.config-incomplete',
        { file: config.file, section },
        false,
      )
    await this.#apply(config)
  }

  async #apply(config: Config): Promise<void> {
    const { engines, lifecycle, alerting, platform } = this.#modules
    await engines.loaded()
    if (lifecycle.isStopping()) return
    const declareClusters = await prepareClusters(config, this.#modules)
    const { registry } = this.#modules.clusters
    const named = registry.known().declared
    // In one step, so that no poll and no receiver sees a mixture.
    alerting.health.batch(() => {
      declareClusters()
      this.#configure(config)
    })
    const [before, inventory] = [this.#current, inventoryOf(config, platform.resources)]
    this.#current = { config, inventory }
    const changes = before ? ` ${describeChanges(before.inventory, inventory)}` : ''
    platform.options.log.info(`The configuration in ${config.file} is in force.${changes}`)
    for (const { id, name } of named) {
      const { name: newName = name } = registry.get(id) ?? {}
      const notes = newName === name ? [] : renameNotes(config, name, newName)
      for (const note of notes) platform.options.log.info(`${name} is now ${newName}. ${english(note)}`)
    }
    this.#watchUnavailable(config)
    this.applied.publish(config)
  }

  close(): void {
    clearInterval(this.#retry)
  }

  #inTurn<Value>(work: () => Promise<Value>): Promise<Value> {
    const next = this.#last.then(work)
    this.#last = next.catch(() => undefined)
    return next
  }

  /** A reload never stops what works for want of a secret. */
  readonly #isKnown = ({ reference }: Unavailable): boolean =>
    this.#current?.config.unavailable?.some((each) => each.reference === reference) === true

  async #reload(): Promise<Config | null> {
    const { options, notices } = this.#modules.platform
    const file = options.config?.file
    if (file === undefined) return null
    const { loadConfig } = await import('#main/config')
    const loaded = await loadConfig(file, process.env, this.#isKnown)
    if (!loaded.ok) return this.#refuse(file, loaded.mistakes)
    const section = this.#lostSection(loaded.value)
    if (section !== undefined) {
      options.log.error(`${file} has no ${section}, so the running configuration stays in force.`)
      if (!this.#isIncomplete) notices.raise(NOTICE, 'critical', 'notice.config-cut-off', { file, section }, false)
      return null
    }
    await this.#apply(loaded.value)
    this.#isIncomplete = false
    notices.withdraw(NOTICE)
    return loaded.value
  }

  async #refuse(file: string, mistakes: readonly Mistake[]): Promise<null> {
    const [{ formatMistake }, { options, notices }] = [await import('#main/config'), this.#modules.platform]
    options.log.error(`${file} is invalid, so the running configuration stays in force.`)
    for (const mistake of mistakes.slice(0, MISTAKES_LOGGED_MAX)) options.log.error(formatMistake(file, mistake))
    if (this.#isIncomplete) return null
    // The mistakes themselves may name clusters that a viewer or a receiver must not see.
    const line = mistakes[0]?.line ?? null
    if (line === null) notices.raise(NOTICE, 'critical', 'notice.config-unreadable', { file }, false)
    else notices.raise(NOTICE, 'critical', 'notice.config-invalid', { file, line }, false)
    return null
  }

  /** Takes up the files when they are back. An edit of the configuration file itself still waits for a reload. */
  #watchUnavailable(config: Config): void {
    const { options, notices } = this.#modules.platform
    const faults = [...new Map(config.unavailable?.map((each) => [`secret-${each.reason}`, each]))].slice(
      0,
      UNAVAILABLE_NOTICES_MAX,
    )
    const ids = faults.map(([id]) => id)
    for (const id of this.#noticeIds) if (!ids.includes(id)) notices.withdraw(id)
    this.#noticeIds = ids
    for (const [id, fault] of faults) {
      const [at, reason] = [fault.path, textOf(fault, 'reason')]
      const key = at.join('.').replace(/\.(\d+)(?=\.)/, '[$1]')
      notices.raise(id, 'critical', 'notice.secret-unavailable', { key, reason }, false)
    }
    this.close()
    if (ids.length === 0) return
    let version = ''
    const retry = async (): Promise<void> => {
      const found = versionOfFiles(config)
      if (this.#current?.config !== config || found === version) return
      const { resolveConfig } = await import('#main/config')
      const next = resolveConfig(config.written, config.file, process.env, this.#isKnown).config
      if (next === undefined) return
      version = found
      if (next.unavailable?.length !== config.unavailable?.length) await this.#apply(next)
    }
    const retryInTurn = (): void => void runInBackground(options.log, 'the configuration', () => this.#inTurn(retry))
    this.#retry = setInterval(retryInTurn, RETRY_MS).unref()
  }
}
