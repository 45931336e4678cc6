/** A resource of any kind (docs/reference/resources.md). */
import type { SavedResource } from '#contract/resources'

export const publicResource = ({
  kind,
  id,
  name,
  revision,
  enabled,
  isDeclared,
  spec,
  unsavedSecrets,
  issued,
}: SavedResource) => ({
  resource: { kind, id, name, revision, enabled, isDeclared, spec, ...(unsavedSecrets && { unsavedSecrets }) },
  ...(issued !== undefined && { issued }),
})
