import { onMounted, onUpdated, shallowRef, type Ref } from 'vue'
import { pointerTo, type Box } from './layout'

export interface Pointer {
  /** Selects the element on the stage at which it begins. */
  readonly from: string
  readonly nodeId: string
}

const mirrored = (box: Box): Box => ({ ...box, x: -box.x - box.width })

/** Returns the SVG path of each pointer to its member's card, in the stage's pixels, if they are drawn side by side. */
export function usePointers(stage: Readonly<Ref<HTMLElement | null>>, pointers: () => Pointer[]): Ref<string[]> {
  function measure(root: HTMLElement, { from: selector, nodeId }: Pointer): string[] {
    const cards = [...root.querySelectorAll<HTMLElement>('.diagram .card')]
    const [member, source] = [cards.find(({ dataset }) => dataset['node'] === nodeId), root.querySelector(selector)]
    if (!member || !source) return []
    const origin = root.getBoundingClientRect()
    const side = Math.sign(source.getBoundingClientRect().x - member.getBoundingClientRect().x)
    function boxOf(element: Element): Box {
      const { x, y, width, height } = element.getBoundingClientRect()
      const box = { x: x - origin.x, y: y - origin.y, width, height }
      return side < 0 ? mirrored(box) : box
    }
    const [from, boxes] = [boxOf(source), cards.map(boxOf)]
    if (boxes.some(({ x, width }) => x + width >= from.x)) return []
    const corners = pointerTo(boxOf(member), boxes, [from.x, from.y + from.height / 2])
    // A corner that repeats would turn the arrowhead.
    return [`M${[...new Set(corners.map(([x, y]) => `${side * x},${y}`))].join('L')}`]
  }
  const paths = shallowRef<string[]>([])
  function update(): void {
    const root = stage.value
    const measured = root ? pointers().flatMap((each) => measure(root, each)) : []
    if (measured.join() !== paths.value.join()) paths.value = measured
  }
  onMounted(update)
  onUpdated(update)
  return paths
}
