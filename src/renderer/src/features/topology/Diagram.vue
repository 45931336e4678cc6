<script setup lang="ts">
/** Members as cards within their zones or shards, with an arrow from each source. */
import { computed, shallowReactive, shallowRef, useTemplateRef } from 'vue'
import { useStable } from '../../composables/moments/useStable'
import { DIRECTIONS } from '../../ui/drawing/keyboard'
import { nextInDirection } from '../../ui/drawing/layout'
import { tr } from '../../ui/i18n'
import { layOut, PADDING, type Box } from './layout'
import MemberCard from './MemberCard.vue'
import type { Card } from './useCards'

const props = defineProps<{
  cards: readonly Card[]
  /** The space to fill, in pixels. */
  width: number
  height: number
  /** The name of the member that the route left of the diagram leads to. */
  routedTo?: string | undefined
  selected: string | null
  /** The members that match the search; null without one. */
  found: ReadonlySet<string> | null
}>()
const emit = defineEmits<{
  select: [nodeId: string]
  selectLink: [from: string, to: string]
  menu: [nodeId: string]
  linkMenu: [from: string, to: string]
}>()
const FULL = { widthMin: 196, widthMax: 270, gapMin: 124, gapMax: 170, head: 72, row: 21 } as const
const COMPACT = { widthMin: 172, height: 68, gap: 46, characterPx: 8, rolePx: 84 } as const
/** Up to this many members keep their full cards if those fit the width. The page then scrolls. */
const ALWAYS_FULL_MAX = 7
/** Beyond this, the healthy replicas of a frame are folded into one card. */
const UNFOLDED_MAX = 24
const FOLD = '\nfold '
const clamp = (least: number, value: number, most: number): number => Math.floor(Math.max(least, Math.min(value, most)))

const unfolded = shallowReactive(new Set<string>())
const members = useStable(() => {
  const sourceIds = new Set(props.cards.map(({ sourceId }) => sourceId))
  const byFold = Map.groupBy(props.cards, ({ id, frame, sourceId, condition, leads }) => {
    const fold = `${FOLD}${frame} ${sourceId}`
    const standsOut =
      leads || condition !== 'healthy' || sourceIds.has(id) || id === props.selected || props.found?.has(id)
    return props.cards.length <= UNFOLDED_MAX || standsOut || unfolded.has(fold) ? id : fold
  })
  return [...byFold].flatMap(([fold, own]) =>
    own
      .slice(0, 1)
      .map(({ id, sourceId, frame }) => ({ id: own.length > 1 ? fold : id, sourceId, frame, count: own.length })),
  )
})
const rowsMax = computed(() =>
  Math.max(0, ...props.cards.map(({ rows, isStateLong }) => rows.length + Number(isStateLong))),
)
const namePx = computed(
  () => COMPACT.rolePx + COMPACT.characterPx * Math.max(0, ...props.cards.map(({ name }) => name.length)),
)
/** A compact card without a mode or lag shows its first value, such as its address, which must not be cut. */
const valuePx = computed(() => {
  const lengths = props.cards.map(({ mode, lag, rows }) => (mode || lag ? 0 : (rows[0]?.value.length ?? 0)))
  return COMPACT.rolePx + COMPACT.characterPx * Math.max(0, ...lengths)
})
const layout = computed(() => {
  const room = props.width - 2 * PADDING
  const gridOf = (width: number, height: number, gap: number, wraps: boolean) => ({
    width,
    height,
    gap,
    wraps,
    columns: Math.floor((room + gap) / (width + gap)),
  })
  const hasArrows = members.value.some(({ sourceId }) => sourceId !== null)
  const least = clamp(FULL.widthMin, namePx.value + 24, FULL.widthMax)
  // With two columns, or three for a cascade.
  for (const columns of hasArrows ? [2, 3] : [3]) {
    const gap = hasArrows ? clamp(FULL.gapMin, room / columns / 2.4, FULL.gapMax) : COMPACT.gap
    const full = layOut(
      members.value,
      gridOf(
        clamp(least, (room + gap) / columns - gap, FULL.widthMax),
        FULL.head + FULL.row * rowsMax.value,
        gap,
        false,
      ),
    )
    if (full.width <= props.width && (full.height <= props.height || props.cards.length <= ALWAYS_FULL_MAX))
      return { ...full, gap, isCompact: false }
  }
  const compactPx = clamp(COMPACT.widthMin, Math.max(namePx.value, valuePx.value), FULL.widthMax)
  const grid = gridOf(compactPx, COMPACT.height, COMPACT.gap, false)
  const tall = layOut(members.value, grid)
  const columns = Math.max(grid.columns, Math.round(tall.width / (grid.width + grid.gap)))
  return {
    ...(tall.height <= props.height ? tall : layOut(members.value, { ...grid, columns, wraps: true })),
    gap: 0,
    isCompact: true,
  }
})
const styleOf = ({ x, y, width, height }: Box): string =>
  `left: ${x}px; top: ${y}px; width: ${width}px; height: ${height}px`
const byId = computed(() => new Map(props.cards.map((card) => [card.id, card])))
const placed = computed(() =>
  [...layout.value.cards].map(([id, box]) => ({ id, style: styleOf(box), card: byId.value.get(id) })),
)
const arrows = computed(() =>
  [...layout.value.arrows]
    .map(([id, points]) => {
      const [card, [x, y] = [0, 0]] = [byId.value.get(id), points.at(-1)]
      return {
        id,
        card,
        x,
        y,
        line: `M${points.join('L')}`,
        tone: card?.isCut ? 'cut' : card?.condition === 'degraded' ? 'slow' : 'flows',
      }
    })
    // A shared trunk has the colour of the arrows that work.
    .sort((one, other) => Number(one.tone === 'flows') - Number(other.tone === 'flows')),
)

const root = useTemplateRef<HTMLElement>('root')
const focused = shallowRef('')
const tabStop = computed(() => (layout.value.cards.has(focused.value) ? focused.value : placed.value[0]?.id))
const focusOn = (id: string | undefined): void =>
  root.value?.querySelectorAll<HTMLElement>('.card')[placed.value.findIndex((each) => each.id === id)]?.focus()
function onKey(event: KeyboardEvent): void {
  const direction = DIRECTIONS[event.key]
  if (direction === undefined || event.ctrlKey || event.metaKey || event.altKey) return
  focusOn(nextInDirection(layout.value.cards, focused.value, direction))
  event.preventDefault()
  event.stopPropagation()
}
function unfold(id: string): void {
  focusOn(placed.value.find(({ card }) => card)?.id)
  unfolded.add(id)
}
</script>

<template>
  <div
    ref="root"
    class="diagram"
    role="group"
    :aria-label="tr`Members and the links between them. Arrow keys move between members, Enter opens one.`"
    :style="{ width: `${layout.width}px`, height: `${layout.height}px` }"
    @keydown="onKey"
  >
    <div v-for="[name, box] of layout.frames" :key="name" class="zone" :style="styleOf(box)">{{ name }}</div>
    <svg :width="layout.width" :height="layout.height" aria-hidden="true">
      <g v-for="{ id, line, x, y, tone } of arrows" :key="id" :class="tone">
        <path class="line" :d="line" />
        <path :d="`M${x},${y}l-9,-4.5v9z`" />
      </g>
      <g v-if="routedTo && routedTo === placed[0]?.card?.name" class="route">
        <path class="line" d="M-20,72h24" />
        <path :d="`M${PADDING},72l-9,-4.5v9z`" />
      </g>
    </svg>
    <template v-for="{ id, card, x, y, tone } of layout.isCompact ? [] : arrows" :key="id">
      <button
        v-if="card?.sourceId && (card.mode || card.lag)"
        type="button"
        class="label"
        :class="tone"
        tabindex="-1"
        :style="{ left: `${x - layout.gap / 2 + 5}px`, top: `${y}px`, maxWidth: `${layout.gap - 32}px` }"
        @click="emit('selectLink', card.sourceId, id)"
        @contextmenu="emit('linkMenu', card.sourceId, id)"
      >
        {{ card.mode }} <b v-if="card.lag" class="tabular">{{ tr`lag ${card.lag}` }}</b>
      </button>
    </template>
    <template v-for="{ id, card, style } of placed" :key="id">
      <MemberCard
        v-if="card"
        class="card"
        :class="{ found: found?.has(id) }"
        :card="card"
        :is-compact="layout.isCompact"
        :style="style"
        :tabindex="id === tabStop ? 0 : -1"
        :aria-pressed="id === selected"
        @focus="focused = id"
        @click="emit('select', id)"
        @contextmenu="emit('menu', id)"
      />
      <button
        v-else
        type="button"
        class="card fold"
        :style="style"
        :tabindex="id === tabStop ? 0 : -1"
        @focus="focused = id"
        @click="unfold(id)"
      >
        {{ tr`Show ${members.find((each) => each.id === id)?.count ?? ''} healthy members` }}
      </button>
    </template>
  </div>
</template>

<style scoped>
.diagram {
  position: relative;
  flex: none;
}
.diagram > * {
  position: absolute;
}
.zone {
  padding: 4px var(--space-3);
  overflow: hidden;
  border: 1px solid var(--line-strong);
  border-radius: var(--radius-l);
  background: var(--surface-1);
  color: var(--text-2);
  font-size: var(--text-s);
  font-weight: var(--weight-medium);
  text-overflow: ellipsis;
  white-space: nowrap;
}
g {
  color: var(--accent);
  fill: currentColor;
}
.line {
  fill: none;
  stroke: currentColor;
  stroke-width: 1.6;
  stroke-linejoin: round;
}
svg {
  overflow: visible;
}
.route {
  color: var(--line-control);
}
g.cut {
  color: var(--line-control);
  stroke-dasharray: 4 4;
}
.label {
  width: max-content;
  min-height: var(--control-s);
  padding: 3px 5px;
  translate: -50% -50%;
  border: 1px solid var(--line);
  border-radius: var(--radius-m);
  background: var(--surface-2);
  color: var(--text-2);
  font-size: var(--text-s);
  line-height: 16px;
  cursor: pointer;
}
b {
  display: block;
  color: var(--text-1);
  font-weight: var(--weight-medium);
}
.slow,
.slow b {
  border-color: currentColor;
  color: var(--state-risk);
}
.fold {
  border: 1px solid var(--line-strong);
  border-radius: var(--radius-l);
  background: var(--surface-2);
  box-shadow: 3px 3px var(--line);
  color: var(--accent);
  cursor: pointer;
}
.diagram .found {
  background: var(--surface-selected);
}
</style>
