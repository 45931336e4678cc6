/** Stored passwords on a system without a secret store: the passphrase that protects them, and those that are lost. */
import * as v from 'valibot'
import { ADMIN_VIEW, call, notForwarded } from './define'
import { marked } from './marks'

export const PASSPHRASE_CHARACTERS_MIN = 8

export interface MissingSecrets {
  /** The kind of resource. */
  readonly kind: string
  readonly id: string
  readonly name: string
  /** In the resource's spec, joined by dots. */
  readonly keys: readonly string[]
}

const withPassphrase = v.object({ passphrase: marked(v.pipe(v.string(), v.maxLength(1_024)), 'secret') })

export const secretsContract = notForwarded({
  'secrets.missing': call<readonly MissingSecrets[]>('admin', ADMIN_VIEW)(v.object({}), []),
  /** While the store is locked, this gives up the secrets under the former passphrase. */
  'secrets.setPassphrase': call<null>('admin', { scope: 'console' })(withPassphrase, []),
  'secrets.unlock': call<null>('admin', { scope: 'console' })(withPassphrase, []),
})
