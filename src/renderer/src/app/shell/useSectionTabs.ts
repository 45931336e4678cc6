import { computed, type ComputedRef } from 'vue'
import { useRoute } from 'vue-router'
import type { PageLink } from '../../components/navigation/page-link'
import { useAccess } from '../../composables'
import type { SectionPage } from '../../composables/navigation/pages'
import { translate } from '../../ui/i18n'
import { SECTION_PAGES } from '../pages'

/** Returns the tabs of all sections that this user may open. */
export function useSectionTabs(): ComputedRef<readonly (PageLink & Pick<SectionPage, 'section'>)[]> {
  const [route, access] = [useRoute(), useAccess()]
  return computed(() => {
    const isAmong = { admins: access.canAll('admin'), 'site-admins': access.managesSites }
    return SECTION_PAGES.filter(({ audience }) => !audience || isAmong[audience]).map(({ name, section, label }) => ({
      name,
      section,
      text: translate(label),
      to: { name },
      isCurrent: route.name === name,
    }))
  })
}
