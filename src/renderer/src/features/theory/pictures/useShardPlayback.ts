/** Returns the part of a sharded run that has happened by the current playback time. */
import { computed } from 'vue'
import { present } from '#core/base'
import type { PictureProps } from './props'

export function useShardPlayback(props: PictureProps) {
  const whole = computed(() => present(props.side.shards, 'the side ran with shards'))
  const frames = computed(() => whole.value.frames.filter(({ atMs }, at) => at === 0 || atMs <= props.nowMs))
  return {
    whole,
    frames,
    frame: computed(() => present(frames.value.at(-1), 'a film has a frame')),
    latest: computed(() => whole.value.steps.findLast(({ atMs }) => atMs <= props.nowMs)),
  }
}
