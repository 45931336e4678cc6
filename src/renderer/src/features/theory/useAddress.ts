/**
 * Which scenario is open, with which settings. The page's address is its link, so whatever stands there is read as a
 * stranger's text.
 */
import { shallowRef, watch } from 'vue'
import { useRoute, useRouter } from 'vue-router'
import type { Opened, Shared, Text } from '../../../../theory'
import { linkOf, readLink } from '../../../../theory/link'

/** A link is this, followed by the path of the page. */
const SCHEME = 'quorate:/'

export function useAddress() {
  const route = useRoute()
  const router = useRouter()
  const shared = shallowRef<Shared | null>(null)
  const notes = shallowRef<readonly Text[]>([])
  /** The scenario came without settings: the reader has chosen it, and may want to guess. */
  const isFresh = shallowRef(false)
  let written: string | null = null

  function write(how: 'push' | 'replace'): void {
    written = router.resolve(shared.value ? linkOf(shared.value).slice(SCHEME.length) : '/theory').fullPath
    void router[how](written)
  }
  function take(opened: Opened, isChosen: boolean): void {
    isFresh.value = isChosen
    shared.value = opened.shared
    notes.value = opened.notes
  }
  watch(
    () => route.fullPath,
    (path) => {
      if (route.name !== 'theory' || path === written) return
      const { link } = route.query
      take(readLink(typeof link === 'string' ? link : SCHEME + path), !path.includes('?'))
      write('replace')
    },
    { immediate: true },
  )

  return {
    shared,
    notes,
    isFresh,
    /** Opens what a link or a file holds. */
    open: (opened: Opened): void => {
      take(opened, false)
      write('push')
    },
    /** Null: the cards. */
    choose: (id: string | null): void => {
      take(readLink(`${SCHEME}/theory/${id ?? ''}`), true)
      write('push')
    },
    change: (next: Shared): void => {
      take({ shared: next, notes: [] }, false)
      write('replace')
    },
  }
}
