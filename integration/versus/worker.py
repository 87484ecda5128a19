# SPDX-License-Identifier: MIT
"""worker SITUATION PRODUCT: does one run, and writes its pickled result to standard output."""
import pickle
import signal
import sys

from versus import products, table, testbed

if __name__ == "__main__":
    # An exit unwinds the stack, which removes the namespaces.
    signal.signal(signal.SIGTERM, lambda number, _frame: sys.exit(128 + number))
    result = testbed.run(table.BY_NAME[sys.argv[1]], products.BY_LABEL[sys.argv[2]])
    pickle.dump(result, sys.stdout.buffer)
