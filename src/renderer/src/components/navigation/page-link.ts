import type { RouteLocationRaw } from 'vue-router'
import type { PageBadge } from '../../composables'

export interface PageLink {
  readonly name: string
  readonly text: string
  readonly to: RouteLocationRaw
  readonly isCurrent: boolean
  readonly badge?: PageBadge | undefined
}
