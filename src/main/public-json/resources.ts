/** A resource of any kind (docs/reference/resources.md). */
import type { SavedResource } from '../../contract/resources'

export const publicResource = ({ kind, id, name, revision, enabled, isDeclared, spec, issued }: SavedResource) => ({
  resource: { kind, id, name, revision, enabled, isDeclared, spec },
  ...(issued !== undefined && { issued }),
})
