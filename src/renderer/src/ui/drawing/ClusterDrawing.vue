<script setup lang="ts">
/**
 * A small cluster as SVG: members, directed half-links and failure domains. Drag to pan, scroll to zoom, and use the
 * arrow keys to move between members.
 */
import { computed, nextTick, ref, useTemplateRef, watch } from 'vue'
import { epochColour } from '../epoch'
import GlyphShape from './GlyphShape.vue'
import DrawingLinks from './DrawingLinks.vue'
import { chainOf, layoutOf, nextInDirection, sidesOf, type Layout, type Point } from './layout'
import DrawingMessages from './DrawingMessages.vue'
import type { DrawingLink, DrawingMessage, DrawingNode } from './glyphs'
import { usePanZoom } from './panZoom'
import { useElementSize } from './element-size'
import { useDrawingKeys } from './keyboard'

const props = withDefaults(
  defineProps<{
    label: string
    nodes: readonly DrawingNode[]
    links: readonly DrawingLink[]
    selectedNode?: string | null
    selectedLink?: { readonly from: string; readonly to: string } | null
    showRtt?: boolean
    /** In-flight messages, which are known individually only in a simulation. */
    messages?: readonly DrawingMessage[]
    /** Dragging draws a partition line instead of panning. */
    drawsLine?: boolean
  }>(),
  { selectedNode: null, selectedLink: null, showRtt: false, messages: () => [], drawsLine: false },
)
const emit = defineEmits<{
  select: [nodeId: string]
  selectLink: [from: string, to: string]
  clear: []
  menu: [nodeId: string]
  linkMenu: [from: string, to: string]
  backgroundMenu: []
  split: [groups: readonly [readonly string[], readonly string[]]]
}>()

const RADIUS = 24
/** Shifts a region down to include the labels below its members. */
const REGION_DOWN_PX = 10
/** Below this scale link labels are unreadable and overlap, so they are hidden until zoomed in. */
const TEXT_SCALE_MIN = 0.85
const root = useTemplateRef<SVGSVGElement>('root')
const size = useElementSize(root)
const view = usePanZoom()
/**
 * The layout depends only on the members, their domains, the chain order and the size, so a leader change moves
 * nothing.
 */
const layoutKey = computed(() =>
  JSON.stringify([props.nodes.map((node) => [node.id, node.domain]), chainOf(props.nodes), size.value]),
)
let cachedLayout: { readonly key: string; readonly layout: Layout } | undefined
const layout = computed(() => {
  const key = layoutKey.value
  if (cachedLayout?.key !== key) cachedLayout = { key, layout: layoutOf(props.nodes, size.value) }
  return cachedLayout.layout
})
watch(layout, () => reset(), { immediate: true })

const placed = computed(() =>
  props.nodes.flatMap((node) => {
    const point = layout.value.points.get(node.id)
    return point ? [{ node, point }] : []
  }),
)
const inspectedNode = ref<string | null>(null)
const isLost = (domain: string): boolean => props.nodes.every((node) => node.domain !== domain || node.glyph === 'down')
const readable = computed(() => view.scale.value >= TEXT_SCALE_MIN)
const focusable = computed(() =>
  props.selectedNode !== null && layout.value.points.has(props.selectedNode) ? props.selectedNode : props.nodes[0]?.id,
)

async function focusNode(id: string): Promise<void> {
  await nextTick()
  root.value?.querySelector<SVGGElement>(`[data-node="${CSS.escape(id)}"]`)?.focus()
}
const { onKey } = useDrawingKeys({
  move: (from, direction) => void focusNode(nextInDirection(layout.value.points, from, direction)),
  select: (id) => emit('select', id),
  clear: () => emit('clear'),
  zoom: (factor) => view.zoomBy(factor, { x: size.value.width / 2, y: size.value.height / 2 }),
  fit: () => reset(),
})
function reset(): void {
  const { width, height } = layout.value
  view.fit(width, height, size.value)
}

const line = ref<readonly [Point, Point] | null>(null)
function pointerPosition(event: PointerEvent): Point {
  const box = root.value?.getBoundingClientRect()
  return view.toDrawing({ x: event.clientX - (box?.left ?? 0), y: event.clientY - (box?.top ?? 0) })
}
function onPointerDown(event: PointerEvent): void {
  if (!props.drawsLine) return view.onPointerDown(event)
  const start = pointerPosition(event)
  line.value = [start, start]
  root.value?.setPointerCapture(event.pointerId)
}
function onPointerMove(event: PointerEvent): void {
  if (line.value) line.value = [line.value[0], pointerPosition(event)]
}
function onPointerUp(): void {
  const drawn = line.value
  line.value = null
  if (!drawn || Math.hypot(drawn[1].x - drawn[0].x, drawn[1].y - drawn[0].y) < RADIUS) return
  const sides = sidesOf(layout.value.points, drawn[0], drawn[1])
  if (sides) emit('split', sides)
}
function onBackground(): void {
  if (!view.dragging.value && !props.drawsLine) emit('clear')
}
defineExpose({
  zoomBy: (factor: number) => view.zoomBy(factor, { x: size.value.width / 2, y: size.value.height / 2 }),
  fit: reset,
  focusNode,
})
</script>

<template>
  <svg
    ref="root"
    class="drawing"
    role="group"
    :aria-label="label"
    :class="{ cutting: drawsLine, dragging: view.dragging.value }"
    @wheel="view.onWheel"
    @pointerdown="onPointerDown"
    @pointermove="onPointerMove"
    @pointerup="onPointerUp"
    @click="onBackground"
    @contextmenu.capture="emit('backgroundMenu')"
  >
    <g :transform="view.transform.value">
      <g
        v-for="region of layout.regions"
        :key="region.nodeIds.join()"
        class="region"
        :class="{ lost: isLost(region.domain) }"
      >
        <!-- The outline is repeated, since a polygon with one vertex is not drawn. -->
        <polygon
          :points="
            region.outline
              .concat(region.outline)
              .map((point) => `${point.x},${point.y + REGION_DOWN_PX}`)
              .join(' ')
          "
        />
        <text :x="region.label.x" :y="region.label.y + REGION_DOWN_PX" text-anchor="middle" dominant-baseline="middle">
          {{ region.domain }}
        </text>
      </g>
      <DrawingLinks
        :links="links"
        :nodes="nodes"
        :looked-at="inspectedNode ?? selectedNode"
        :points="layout.points"
        :centre="{ x: layout.width / 2, y: layout.height / 2 }"
        :node-radius="RADIUS"
        :show-rtt="showRtt && readable"
        :selected="selectedLink"
        @select="(from, to) => emit('selectLink', from, to)"
        @menu="(from, to) => emit('linkMenu', from, to)"
      />
      <DrawingMessages :messages="messages" :points="layout.points" :node-radius="RADIUS" />
      <g
        v-for="{ node, point } of placed"
        :key="node.id"
        class="node"
        :data-node="node.id"
        :transform="`translate(${point.x} ${point.y})`"
        role="button"
        :tabindex="node.id === focusable ? 0 : -1"
        :aria-label="node.description"
        :aria-pressed="node.id === selectedNode"
        @click.stop="view.dragging.value || emit('select', node.id)"
        @keydown="onKey($event, node.id)"
        @contextmenu="emit('menu', node.id)"
        @pointerenter="inspectedNode = node.id"
        @pointerleave="inspectedNode = null"
        @focus="inspectedNode = node.id"
        @blur="inspectedNode = null"
      >
        <g aria-hidden="true">
          <circle class="halo" :r="RADIUS + 9" />
          <GlyphShape
            :glyph="node.glyph"
            :radius="RADIUS"
            :stale="node.stale"
            :faulty="node.isFaulty === true"
            :selected="node.id === selectedNode"
          />
          <!-- The spaces separate the labels for tools that compare visible text with the accessible name. -->
          <text class="name" text-anchor="middle" :y="RADIUS + 20">{{ node.name }}</text>
          {{ ' ' }}
          <text
            class="role"
            :class="{ down: node.glyph === 'down' || node.glyph === 'byzantine', faulty: node.isFaulty }"
            text-anchor="middle"
            :y="RADIUS + 35"
          >
            {{ node.roleText }}
          </text>
          {{ ' ' }}
          <g
            v-if="node.epochText"
            class="epoch"
            :transform="`translate(${RADIUS * 0.72} ${-RADIUS - 3})`"
            :style="{ '--hue': node.epoch === null ? 'var(--text-3)' : epochColour(node.epoch) }"
          >
            <rect x="-4" y="-9" :width="node.epochText.length * 7.2 + 10" height="18" rx="4" />
            <text x="1" y="4">{{ node.epochText }}</text>
          </g>
        </g>
      </g>
      <line v-if="line" class="cut" :x1="line[0].x" :y1="line[0].y" :x2="line[1].x" :y2="line[1].y" />
    </g>
  </svg>
</template>

<style scoped>
.drawing {
  width: 100%;
  height: 100%;
  touch-action: none;
  user-select: none;
}
.dragging {
  cursor: grabbing;
}
.cutting {
  cursor: crosshair;
}
.region polygon {
  fill: var(--surface-0);
  stroke: var(--surface-0);
  stroke-width: 120;
  stroke-linejoin: round;
  stroke-linecap: round;
  opacity: 0.75;
}
.region text {
  font-size: 12px;
  font-weight: var(--weight-medium);
  fill: var(--text-3);
}
.region.lost polygon {
  fill: var(--state-lost-soft);
  stroke: var(--state-lost-soft);
}
.region.lost text,
.role.faulty {
  fill: var(--state-risk);
}
.role.down {
  fill: var(--state-lost);
}
.node {
  cursor: pointer;
  outline: none;
}
.halo {
  fill: transparent;
  stroke: none;
}
.node:hover .halo {
  fill: color-mix(in srgb, var(--text-3) 12%, transparent);
}
.node:focus-visible .halo {
  stroke: var(--focus);
  stroke-width: 2.5;
}
.name {
  font-size: 13px;
  font-weight: var(--weight-strong);
  fill: var(--text-1);
  paint-order: stroke;
  stroke: var(--surface-1);
  stroke-width: 4px;
  stroke-linejoin: round;
}
.role {
  font-size: 12px;
  fill: var(--text-2);
  paint-order: stroke;
  stroke: var(--surface-1);
  stroke-width: 4px;
  stroke-linejoin: round;
}
.epoch rect {
  fill: var(--surface-2);
  stroke: var(--hue);
  stroke-width: 1.5;
}
.epoch text {
  font-size: 11.5px;
  font-weight: var(--weight-strong);
  fill: var(--hue);
  font-variant-numeric: tabular-nums;
}
.cut {
  stroke: var(--state-lost);
  stroke-width: 3;
  stroke-dasharray: 10 5;
}
</style>
