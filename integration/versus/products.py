# SPDX-License-Identifier: MIT
"""The products that a situation can run with."""
import pathlib

from lab import daemon, earlier, network
from versus import model


class Previous(daemon.Vipgossip):
    label = model.PREVIOUS

    def __init__(self, host: network.Host, directory: pathlib.Path) -> None:
        super().__init__(host, directory)
        self.programs = earlier.programs()


BY_LABEL: dict[str, type[daemon.Product]] = {**daemon.PRODUCTS, Previous.label: Previous}
