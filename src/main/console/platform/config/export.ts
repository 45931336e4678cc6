/** Describes a console as a configuration file: what its file declares, and the attached clusters that it stores. */
import path from 'node:path'
import type { ExportedConfig } from '../../../../contract/config'
import type { Receiver } from '../../../../contract/receivers'
import { SETTINGS_DEFAULTS, type Settings } from '../../../../contract/system'
import { formatExactly, UNIT_MS } from '../../../../core/base'
import type { Config } from '../../../config'
import { exportPublishing } from '../../../config/discovery'
import { isMapping } from '../../../config/keys'
import { exportReceivers } from '../../../config/receivers'
import {
  compact,
  relativeFilesIn,
  Variables,
  withAbsolutePaths,
  writeConfig,
  type Mapping,
} from '../../../config/write'
import type { OpenDocument } from '../data-directory'
import { NOTHING_PUBLISHED, storedPublishingSchema } from '../../traffic/discovery'
import type { Registry } from '../../clusters/registry'
import type { Resources } from '../resources'

export interface ExportSources {
  readonly resources: Resources
  readonly config: Config | undefined
  readonly registry: Pick<Registry, 'list'>
  readonly document: OpenDocument
  readonly settings: Settings
  readonly receivers: readonly Receiver[]
}

const mappingsIn = (list: unknown): Mapping[] => (Array.isArray(list) ? list.filter(isMapping) : [])

function exportSettings(settings: Settings): Mapping {
  const isSet = (field: keyof Settings): boolean => settings[field] !== SETTINGS_DEFAULTS[field]
  return compact({
    pollInterval: isSet('pollIntervalMs') ? formatExactly(settings.pollIntervalMs) : null,
    retention: isSet('retentionDays') ? formatExactly(settings.retentionDays * UNIT_MS.d) : null,
    language: isSet('language') ? settings.language : null,
    requirePostQuantum: isSet('requirePostQuantum') ? settings.requirePostQuantum : null,
  })
}

/** The path or query of a webhook's address is often its secret. */
function withoutSecretUrl(entries: Mapping, owner: string, variables: Variables): Mapping {
  const { url, ...others } = entries
  return typeof url === 'string' && !/^\w+:\/\/[^/?#@]+\/?$/.test(url)
    ? { ...others, ...variables.reference('url', owner) }
    : entries
}

/** Leaves out the receivers of a managed cluster, like that cluster. */
function storedReceivers({ registry, receivers }: ExportSources): ReturnType<typeof exportReceivers> {
  const names = new Map(registry.list().flatMap(({ id, name, isManaged }) => (isManaged ? [] : [[id, name] as const])))
  return exportReceivers(
    receivers.filter(({ isDeclared, clusterId }) => !isDeclared && (clusterId === null || names.has(clusterId))),
    (clusterId) => names.get(clusterId) ?? clusterId,
  )
}

function discoverySections({ document }: ExportSources, written: Mapping, variables: Variables): Mapping {
  const stored = document('discovery.json', storedPublishingSchema, NOTHING_PUBLISHED).get()
  const declared = isMapping(written['discovery']) ? written['discovery'] : {}
  return { discovery: { ...exportPublishing(stored, Object.keys(declared), variables), ...declared } }
}

export function exportConfig(sources: ExportSources): ExportedConfig {
  const { config, settings } = sources
  const variables = new Variables()
  const written = (config ? withAbsolutePaths(config.written, path.dirname(config.file)) : {}) as Mapping
  const { receivers, heartbeat } = written
  const stored = storedReceivers(sources)
  const sections = {
    ...written,
    settings: exportSettings(settings),
    ...sources.resources.export(written, variables),
    ...discoverySections(sources, written, variables),
    receivers: [
      ...mappingsIn(receivers).map((each) => withoutSecretUrl(each, String(each['name']), variables)),
      ...(stored.receivers ?? []),
    ],
    heartbeat: isMapping(heartbeat) ? withoutSecretUrl(heartbeat, 'heartbeat', variables) : stored.heartbeat,
  }
  const missing = { variables: [...variables.names], files: relativeFilesIn(stored) }
  return { text: writeConfig(sections, missing), ...missing }
}
