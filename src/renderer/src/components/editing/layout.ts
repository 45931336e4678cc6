/** What a schema does not say about a form. A kind without a layout shows its required and its set fields first. */
import type { InjectionKey, Ref } from 'vue'
import type { FormField, MaySet } from './form'

interface Layout {
  /** Keys that are not folded, although they are not set. */
  readonly main?: readonly string[]
  /** Keys that cannot change. */
  readonly fixed?: readonly string[]
  /** Keys, besides addresses, that an admin of only some clusters cannot change. */
  readonly consoleWide?: readonly string[]
  /** Keys that another control sets. */
  readonly elsewhere?: readonly string[]
  /** Whether users notice at once that it is disabled, so that this needs confirmation. */
  readonly confirmsDisable?: true
  /** Secrets whose file the desktop window may name, with the user's consent. */
  readonly secretFiles?: readonly string[]
  readonly isAlwaysEnabled?: true
}

export const LAYOUTS: Readonly<Record<string, Layout>> = {
  cluster: {
    main: ['group', 'critical', 'zone', 'user', 'password', 'token', 'addressMap'],
    elsewhere: ['rules', 'ruleSet', 'sameCluster', 'allowCommands', 'approval'],
    secretFiles: ['password', 'token', 'secondPassword', 'dbPassword'],
    consoleWide: [
      'name',
      'user',
      'password',
      'token',
      'secondPassword',
      'dbUser',
      'dbPassword',
      'cert',
      'key',
      'prometheus',
    ],
  },
  entry: { main: ['to', 'database'], fixed: ['name', 'cluster'], isAlwaysEnabled: true },
  receiver: { main: ['name', 'clusters', 'severity'] },
  route: { main: ['to'], fixed: ['name'], confirmsDisable: true },
  service: { main: ['tags', 'check'], fixed: ['name'], confirmsDisable: true },
  function: { main: ['on', 'clusters', 'timeout'], fixed: ['name'] },
  'mesh-rule': { fixed: ['from', 'to'], isAlwaysEnabled: true },
  'backup-source': { main: ['host', 'stanza', 'maxAge'], fixed: ['cluster'], isAlwaysEnabled: true },
  site: { fixed: ['name'] },
  token: { main: ['clusters', 'expires'], confirmsDisable: true },
}

/** What the fields of one dialog share. */
interface FormContext {
  readonly kind: string
  readonly maySet: MaySet
  /** By the id of their field. */
  readonly mistakes: Readonly<Ref<ReadonlyMap<number, string>>>
  /** The most specific text of a section for a key: that for its parent, its kind, or any. */
  readonly textOf: (section: 'labels' | 'hints', parent: string, key: string) => string | undefined
  readonly labelOf: (field: FormField, parent: string) => string
}

export const FORM: InjectionKey<FormContext> = Symbol('form')
