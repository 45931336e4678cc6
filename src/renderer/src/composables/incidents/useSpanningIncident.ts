import { computed } from 'vue'
import { useRoute } from 'vue-router'
import { useIncidents } from './incidents'
import { hasId } from './model'

/**
 * The incident of the open page, if it spans clusters. Its address goes through one of them, which selects the site or
 * the recording, but the page belongs to none.
 */
export function useSpanningIncident() {
  const [route, incidents] = [useRoute(), useIncidents()]
  return computed(() =>
    route.name === 'incident'
      ? incidents
          .of(String(route.params['clusterId']))
          .find((each) => each.accounts && hasId(each, String(route.params['incidentId'])))
      : undefined,
  )
}
