#!/bin/sh
# Runs five seeds of every simulator, from SEED or else from a random one. It takes the tests that
# have the word "random" in their names, from the files that read their seeds with `seedsOr`.
set -eu
cd "$(dirname -- "$0")/../.."
SEED="${SEED:-$(node -p 'Math.floor(Math.random() * 1e9)')}"
case $SEED in *-*) ;; *) SEED="$SEED-$((SEED + 4))" ;; esac
export SEED
echo "replay: SEED=$SEED npm run test:slow -- histories, or with one seed: SEED=n npx vitest run FILE -t random"
# shellcheck disable=SC2046 # one argument per file
exec npx vitest run -t random "$@" test/sim/sim.slow.test.ts test/ctl/restore-histories.slow.test.ts $(grep -rl --include='*.test.ts' seedsOr test/operator-sim)
