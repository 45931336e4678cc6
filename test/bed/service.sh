#!/bin/sh
# A host's service manager: service start|stop NAME [now]. Both do nothing if that is so already. `start` returns once
# the process is spawned, and `stop` once it has ended. Without `now`, the delay of Host.slowCommands applies.
cd /run/services || exit
if [ -z "$3" ] && [ -s delay ]; then
  read -r seconds launcher <delay
  $launcher sh -c "sleep $seconds && exec /run/service $1 $2 now" </dev/null >/dev/null 2>&1
  exit
fi
pid=$(cat "$2.pid" 2>/dev/null)
runs() { [ -n "$pid" ] && [ -d "/proc/$pid" ]; }
case $1 in
start)
  runs && exit
  setsid env --default-signal sh "$2.sh" </dev/null >>"$2.log" 2>&1 &
  echo $! >"$2.pid"
  ;;
stop)
  runs && kill -s "$(cat "$2.signal")" "$pid"
  while runs; do sleep 0.05; done
  ;;
esac
