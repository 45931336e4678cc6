/**
 * The open scenario and its settings, synchronized with the URL. The URL is a shareable link, so it is parsed as
 * untrusted input.
 */
import { shallowRef, watch } from 'vue'
import { useRoute, useRouter } from 'vue-router'
import type { Translations } from '#core/base'
import type { OpenedScenario, SharedScenario } from '#managed/theory'
import { linkOf, readLink } from '#managed/theory/link'

/** A link is this prefix followed by the page's path. */
const SCHEME = 'quorate:/'

export function useScenarioRoute() {
  const route = useRoute()
  const router = useRouter()
  const shared = shallowRef<SharedScenario | null>(null)
  const notes = shallowRef<readonly Translations[]>([])
  /** The scenario was opened without settings: the user selected it, and may want to guess the outcome. */
  const isFresh = shallowRef(false)
  let written: string | null = null

  function write(how: 'push' | 'replace'): void {
    written = router.resolve(shared.value ? linkOf(shared.value).slice(SCHEME.length) : '/theory').fullPath
    void router[how](written)
  }
  function apply(opened: OpenedScenario, isChosen: boolean): void {
    isFresh.value = isChosen
    shared.value = opened.shared
    notes.value = opened.notes
  }
  watch(
    () => route.fullPath,
    (path) => {
      if (route.name !== 'theory' || path === written) return
      const { link } = route.query
      apply(readLink(typeof link === 'string' ? link : SCHEME + path), !path.includes('?'))
      write('replace')
    },
    { immediate: true },
  )

  return {
    shared,
    notes,
    isFresh,
    /** Opens the contents of a link or a file. */
    open: (opened: OpenedScenario): void => {
      apply(opened, false)
      write('push')
    },
    /** Opens a scenario, or the catalogue if `id` is null. */
    choose: (id: string | null): void => {
      apply(readLink(`${SCHEME}/theory/${id ?? ''}`), true)
      write('push')
    },
    change: (next: SharedScenario): void => {
      apply({ shared: next, notes: [] }, false)
      write('replace')
    },
  }
}
