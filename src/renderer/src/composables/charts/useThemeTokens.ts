/** Theme colours for canvas drawing, which CSS cannot style. `useThemeTokens` updates them when the theme changes. */
import { onBeforeUnmount, onMounted, shallowRef, type Ref, type ShallowRef } from 'vue'
import type { ChartSeries, ChartTone } from './points'

export interface ChartColours {
  readonly series: readonly string[]
  readonly tones: Readonly<Record<ChartTone, string>>
  readonly grid: string
  readonly text: string
  readonly strong: string
  readonly ground: string
  readonly moment: string
  readonly font: string
}

const tonesOf = (token: (name: string) => string): ChartColours['tones'] => ({
  leader: token('--accent'),
  lost: token('--state-lost'),
  risk: token('--state-risk'),
  plain: token('--text-3'),
  faint: token('--line-strong'),
  strong: token('--text-1'),
})
const FALLBACK_COLOURS: ChartColours = {
  series: ['#888'],
  tones: tonesOf(() => '#888'),
  grid: '#8884',
  text: '#888',
  strong: '#888',
  ground: '#fff',
  moment: '#888',
  font: 'sans-serif',
}
export const SERIES_COLOURS = 7

export const colourOf = ({ colour }: ChartSeries, { series, tones, strong }: ChartColours): string =>
  typeof colour === 'number' ? (series[(colour - 1) % series.length] ?? strong) : tones[colour]

export function readChartColours(element: Element): ChartColours {
  const style = getComputedStyle(element)
  const token = (name: string): string => style.getPropertyValue(name).trim() || '#888'
  return {
    series: Array.from({ length: SERIES_COLOURS }, (_, index) => token(`--series-${index + 1}`)),
    tones: tonesOf(token),
    grid: token('--line'),
    text: token('--text-3'),
    strong: token('--text-1'),
    ground: token('--surface-2'),
    moment: token('--past'),
    font: style.fontFamily || 'sans-serif',
  }
}

export function useThemeTokens(element: Readonly<Ref<Element | null>>): ShallowRef<ChartColours> {
  const colours = shallowRef(FALLBACK_COLOURS)
  let observer: MutationObserver | undefined
  const read = (): void => {
    if (element.value) colours.value = readChartColours(element.value)
  }
  onMounted(() => {
    read()
    observer = new MutationObserver(read)
    observer.observe(document.documentElement, { attributes: true, attributeFilter: ['data-theme', 'class'] })
  })
  onBeforeUnmount(() => observer?.disconnect())
  return colours
}
