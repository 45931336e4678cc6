/** The schema of the configuration file. The check, the JSON Schema and the type follow from it. */
import * as v from 'valibot'
import { functionSettingsSection } from '#console/functions/settings'
import { sectionOf } from '#console/platform/resources'
import { RESOURCES } from '#console/resources'
import { drainGuardSection } from './drain-guard'
import { discoverySection } from './discovery'
import { optional, type Source } from './fields'
import { haSection } from './ha'
import { oidcSection } from './oidc'
import { serverSection } from './server'
import { settingsSection } from './settings'
import type { Unavailable } from './unavailable'

/** Each kind reads its own keys, so the type leaves them out. */
const resourceKeys = (source: Source): object =>
  Object.fromEntries(RESOURCES.flatMap((each) => Object.entries(sectionOf(each)?.keys(source) ?? {})))

export const configSchema = (source: Source) =>
  v.strictObject({
    server: optional(serverSection(source), 'Where the server listens, and how it is reached.'),
    settings: optional(settingsSection, 'Polling, history and language.'),
    discovery: optional(
      discoverySection(source),
      'Publishes where each name points: by DNS, HTTP checks or a catalog.',
    ),
    ...resourceKeys(source),
    oidc: optional(oidcSection(source), 'Sign-in by OpenID Connect.'),
    drainGuard: optional(
      drainGuardSection(source),
      'A webhook that holds back Kubernetes evictions which stop writes.',
    ),
    functionSettings: optional(functionSettingsSection, 'The overall limit of functions, and their prices.'),
    ha: optional(haSection(source), 'Several servers with this file, which elect one to notify and to run operations.'),
  })

/** A valid configuration, with absolute paths and resolved secrets. It must never be logged or sent. */
export interface Config extends v.InferOutput<ReturnType<typeof configSchema>> {
  /** The absolute path of the file. */
  readonly file: string
  /** The sections as they are written, with their references unresolved. */
  readonly written: Readonly<Record<string, unknown>>
  /** The secrets and certificates that it has to do without. */
  readonly unavailable?: readonly Unavailable[]
}
