<script setup lang="ts">
/** A large cluster on a canvas. Links between domains are bundled until zoomed in; broken links are always shown. */
import { computed, onBeforeUnmount, onMounted, ref, useTemplateRef, watch } from 'vue'
import { bundleLinks } from './bundles'
import { layoutOf, nextInDirection, nodeAt, type Layout } from './layout'
import type { CanvasLink, DrawingNode } from './glyphs'
import { CELL, paint, readPalette, type Palette } from './paint'
import { usePanZoom } from './panZoom'
import { useElementSize } from './element-size'
import { useDrawingKeys } from './keyboard'

const props = withDefaults(
  defineProps<{
    label: string
    nodes: readonly DrawingNode[]
    links: readonly CanvasLink[]
    selectedNode?: string | null
    found?: ReadonlySet<string> | null
  }>(),
  { selectedNode: null, found: null },
)
const emit = defineEmits<{ select: [nodeId: string]; clear: []; menu: [nodeId: string]; backgroundMenu: [] }>()

const root = useTemplateRef<HTMLDivElement>('root')
const canvas = useTemplateRef<HTMLCanvasElement>('canvas')
const size = useElementSize(root)
const view = usePanZoom()
const cursor = ref<string | null>(null)
const hovered = ref<string | null>(null)

const layoutKey = computed(
  () =>
    props.nodes.map((node) => `${node.id}\t${node.domain ?? ''}`).join('\n') +
    size.value.width +
    'x' +
    size.value.height,
)
let cachedLayout: { readonly key: string; readonly layout: Layout } | undefined
const layout = computed(() => {
  const key = layoutKey.value
  if (cachedLayout?.key !== key)
    cachedLayout = {
      key,
      layout: layoutOf(
        props.nodes.map((node) => ({ id: node.id, domain: node.domain })),
        size.value,
        CELL,
      ),
    }
  return cachedLayout.layout
})
const byId = computed(() => new Map(props.nodes.map((node) => [node.id, node])))
const bundled = computed(() => bundleLinks(props.links, new Map(props.nodes.map((node) => [node.id, node.domain]))))
const announcement = computed(() => byId.value.get(cursor.value ?? props.selectedNode ?? '')?.description ?? '')

let palette: Palette | undefined
let frame = 0
function repaint(): void {
  if (frame === 0) frame = requestAnimationFrame(draw)
}
function draw(): void {
  frame = 0
  const context = canvas.value?.getContext('2d')
  if (!context || !canvas.value) return
  palette ??= readPalette(canvas.value)
  const pixelRatio = window.devicePixelRatio || 1
  const { width, height } = size.value
  if (canvas.value.width !== width * pixelRatio) canvas.value.width = width * pixelRatio
  if (canvas.value.height !== height * pixelRatio) canvas.value.height = height * pixelRatio
  paint(
    context,
    {
      layout: layout.value,
      nodes: props.nodes,
      links: props.links,
      bundled: bundled.value,
      found: props.found,
      selected: props.selectedNode,
      cursor: hovered.value ?? cursor.value,
      scale: view.scale.value,
      offset: view.offset.value,
      width,
      height,
      pixelRatio,
    },
    palette,
  )
}
function reset(): void {
  view.fit(layout.value.width, layout.value.height, size.value)
}
watch(layout, reset, { immediate: true })
watch(
  [
    () => props.nodes,
    () => props.links,
    () => props.found,
    () => props.selectedNode,
    view.scale,
    view.offset,
    size,
    cursor,
    hovered,
  ],
  repaint,
)
watch(
  () => props.selectedNode,
  (id) => (cursor.value = id ?? cursor.value),
)
// Pan so that the member under the keyboard cursor stays in view.
watch(cursor, (id) => {
  hovered.value = null
  const point = layout.value.points.get(id ?? '')
  if (!point) return
  const edge = CELL * Math.max(1, view.scale.value)
  const inward = (place: number, length: number): number => Math.min(length - edge, Math.max(edge, place)) - place
  view.panBy(
    inward(point.x * view.scale.value + view.offset.value.x, size.value.width),
    inward(point.y * view.scale.value + view.offset.value.y, size.value.height),
  )
})

let themeObserver: MutationObserver | undefined
onMounted(() => {
  themeObserver = new MutationObserver(() => {
    palette = undefined
    repaint()
  })
  themeObserver.observe(document.documentElement, { attributes: true, attributeFilter: ['data-theme', 'class'] })
  repaint()
})
onBeforeUnmount(() => {
  themeObserver?.disconnect()
  cancelAnimationFrame(frame)
})

function nodeUnderPointer(event: MouseEvent): string | null {
  const box = canvas.value?.getBoundingClientRect()
  const place = view.toDrawing({ x: event.clientX - (box?.left ?? 0), y: event.clientY - (box?.top ?? 0) })
  return nodeAt(layout.value.points, place, CELL / 2)
}
function onClick(event: MouseEvent): void {
  if (view.dragging.value) return
  const id = nodeUnderPointer(event)
  if (id === null) return emit('clear')
  cursor.value = id
  emit('select', id)
}
function onMenu(event: MouseEvent): void {
  // The menu key has no pointer position, so use the member under the keyboard cursor.
  const id = event.button === 2 ? nodeUnderPointer(event) : cursor.value
  if (id === null) emit('backgroundMenu')
  else emit('menu', id)
}
const { onKey } = useDrawingKeys({
  move: (from, direction) => (cursor.value = nextInDirection(layout.value.points, from, direction)),
  select: (id) => emit('select', id),
  clear: () => emit('clear'),
  zoom: (factor) => zoomBy(factor),
  fit: reset,
})
function onKeyDown(event: KeyboardEvent): void {
  cursor.value ??= props.selectedNode ?? props.nodes[0]?.id ?? null
  if (cursor.value !== null) onKey(event, cursor.value)
}
function zoomBy(factor: number): void {
  view.zoomBy(factor, { x: size.value.width / 2, y: size.value.height / 2 })
}
defineExpose({ zoomBy, fit: reset })
</script>

<template>
  <div ref="root" class="room">
    <canvas
      ref="canvas"
      class="canvas"
      role="application"
      tabindex="0"
      :aria-label="label"
      :class="{ dragging: view.dragging.value, over: hovered !== null }"
      @wheel="view.onWheel"
      @pointerdown="view.onPointerDown"
      @pointermove="hovered = nodeUnderPointer($event)"
      @pointerleave="hovered = null"
      @click="onClick"
      @contextmenu="onMenu"
      @keydown="onKeyDown"
    />
    <p class="visually-hidden" aria-live="polite">{{ announcement }}</p>
  </div>
</template>

<style scoped>
.room {
  position: relative;
  width: 100%;
  height: 100%;
  overflow: hidden;
}
.canvas {
  position: absolute;
  inset: 0;
  width: 100%;
  height: 100%;
  touch-action: none;
}
.dragging {
  cursor: grabbing;
}
.over {
  cursor: pointer;
}
</style>
