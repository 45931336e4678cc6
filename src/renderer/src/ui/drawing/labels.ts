/** A link's label, to be placed so that it covers no other label or member. */
import { halfLine, type HalfLine, type Point } from './layout'

export interface LinkLabel {
  readonly key: string
  readonly from: Point
  readonly to: Point
  readonly lines: readonly string[]
  /** Candidate positions, best first, as fractions of the sender's half: 1 is the middle of the link. */
  readonly shares: readonly number[]
}

interface Box {
  readonly left: number
  readonly top: number
  readonly width: number
  readonly height: number
}

export const LINE_PX = 13
const CHARACTER_PX = 6
/** Returns the bounding box of a member with its epoch, name and role. */
const memberBox = ({ x, y }: Point): Box => ({ left: x - 34, top: y - 36, width: 80, height: 98 })
const overlap = (a: Box, b: Box): boolean =>
  a.left < b.left + b.width && b.left < a.left + a.width && a.top < b.top + b.height && b.top < a.top + a.height

function boxOf({ label, anchor, normal }: HalfLine, lines: readonly string[]): Box {
  const [width, height] = [Math.max(...lines.map((line) => line.length)) * CHARACTER_PX, lines.length * LINE_PX]
  // Additional lines extend away from the link.
  return {
    left: label.x - { start: 0, middle: width / 2, end: width }[anchor],
    top: label.y - 8 - (normal.y < 0 ? height - LINE_PX : 0),
    width,
    height,
  }
}

/** Places labels in order of priority. A label without a free position is omitted. */
export function placeLabels(
  texts: readonly LinkLabel[],
  members: readonly Point[],
  nodeRadius: number,
  centre: Point,
): readonly (LinkLabel & Box)[] {
  const taken = members.map(memberBox)
  return texts.flatMap((text) => {
    const box = text.shares
      .map((share) => boxOf(halfLine(text.from, text.to, nodeRadius, centre, share), text.lines))
      .find((each) => !taken.some((other) => overlap(each, other)))
    if (!box) return []
    taken.push(box)
    return [{ ...text, ...box }]
  })
}
