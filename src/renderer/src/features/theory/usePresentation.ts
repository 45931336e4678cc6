/** Presents a chapter as slides: for each scenario its paragraphs, the guess, and both variants. */
import { computed, onScopeDispose, shallowRef } from 'vue'
import type { Scenario } from '#managed/theory'
import { SCENARIOS } from '#managed/theory/catalogue'

export type Slide = { readonly scenario: Scenario } & (
  | { readonly kind: 'text'; readonly paragraph: number }
  | { readonly kind: 'guess' | 'holds' | 'breaks' }
)

/** Returns a scenario's slides. The guess follows the first paragraph, because the later ones reveal the answer. */
const slidesOf = (scenario: Scenario): Slide[] => [
  ...scenario.explanation
    .map((_, paragraph): Slide => ({ scenario, kind: 'text', paragraph }))
    .toSpliced(1, 0, { scenario, kind: 'guess' }),
  { scenario, kind: 'holds' },
  { scenario, kind: 'breaks' },
]

export function usePresentation(show: (scenario: Scenario) => void) {
  const slides = shallowRef<readonly Slide[]>([])
  const place = shallowRef(0)
  const slide = computed(() => slides.value[place.value] ?? null)

  function go(to: number): void {
    const before = slide.value?.scenario
    place.value = Math.max(0, Math.min(slides.value.length - 1, to))
    if (slide.value && slide.value.scenario !== before) show(slide.value.scenario)
  }
  function begin(first: Scenario): void {
    slides.value = SCENARIOS.filter(({ chapter }) => chapter === first.chapter).flatMap(slidesOf)
    place.value = slides.value.findIndex(({ scenario }) => scenario === first)
    show(first)
    // If full screen is denied, the presentation fills the window.
    document.documentElement.requestFullscreen().catch(() => undefined)
  }
  function end(): void {
    slides.value = []
    if (document.fullscreenElement) void document.exitFullscreen()
  }
  // In full screen, the browser intercepts Escape.
  const onChange = (): void => {
    if (!document.fullscreenElement) end()
  }
  document.addEventListener('fullscreenchange', onChange)
  onScopeDispose(() => {
    document.removeEventListener('fullscreenchange', onChange)
    end()
  })
  return {
    slide,
    place,
    count: computed(() => slides.value.length),
    begin,
    end,
    move: (by: number): void => go(place.value + by),
  }
}
