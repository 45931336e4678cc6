/** A resource of any kind (docs/reference/resources.md). */
import type { SavedResource } from '#contract/resources'
import { english } from '#core/base'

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
  notes,
}: SavedResource) => ({
  resource: { kind, id, name, revision, enabled, isDeclared, spec, ...(unsavedSecrets && { unsavedSecrets }) },
  ...(issued !== undefined && { issued }),
  ...(notes && { notes: notes.map(english) }),
})
